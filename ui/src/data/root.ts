// Where the monitor is on its host: at the root, or below a path behind a reverse proxy.

// The page loads its script by a relative address, so the script's own address has that path.
const ROOT = /^(.*)\/ui\/assets\/[^/]+$/.exec(new URL(import.meta.url).pathname)?.[1] ?? "";

/** A path of the monitor, as the browser must request it: "/etcd/api/v1/stream". */
export const onMonitor = (path: string): string => ROOT + path;

/** The path of this page, as the monitor knows it: "/ui/alerts". */
export const currentPath = (): string => location.pathname.slice(ROOT.length);

/** The same with the query and the fragment. */
export const currentPage = (): string => currentPath() + location.search + location.hash;
