// The address of the page holds the whole view, so that a link shows the same and Back works.
import { useSyncExternalStore } from "react";
import { query } from "./data/client";
import { currentPath, onMonitor } from "./data/root";

const PAGES = [
  "overview",
  "incidents",
  "metrics",
  "alerts",
  "events",
  "keys",
  "benchmark",
  "backups",
  "repairs",
  "maintenance",
  "members",
] as const;
export type Page = (typeof PAGES)[number] | "settings" | "audit" | "login" | "manual" | "unknown";

export interface View {
  page: Page;
  /** Null: all clusters. */
  cluster: string | null;
  /** Of the member, alert or benchmark. In the manual, the file below docs/: "guide/backups.md". */
  id: string | null;
  parameters: URLSearchParams;
}

const MANUAL = "/docs/";

function decoded(segment: string): string {
  try {
    return decodeURIComponent(segment);
  } catch {
    return segment;
  }
}

export function viewOf(path: string, search = ""): View {
  if (path.startsWith(MANUAL)) {
    const file = decoded(path.slice(MANUAL.length)).replace(/(\.md)?$/, ".md");
    return { page: "manual", cluster: null, id: file, parameters: new URLSearchParams(search) };
  }
  const segments = path
    .replace(/^\/ui\/?/, "")
    .split("/")
    .filter(Boolean)
    .map(decoded);
  const cluster = segments[0] === "c" && segments[1] !== undefined ? segments[1] : null;
  const [name = "overview", id = null, ...rest] = cluster === null ? segments : segments.slice(2);
  const known =
    name === "settings" || name === "audit" || name === "login" ? name : PAGES.find((page) => page === name);
  const page = known === undefined || rest.length > 0 ? "unknown" : known;
  return { page, cluster, id, parameters: new URLSearchParams(search) };
}

export function address(cluster: string | null, page: Page = "overview", id: string | null = null): string {
  const parts = [
    ...(cluster === null ? [] : ["c", cluster]),
    ...(page === "overview" ? [] : [page]),
    ...(id === null ? [] : [id]),
  ];
  return onMonitor(`/ui/${parts.map(encodeURIComponent).join("/")}`);
}

/** An alert has one address, whatever the cluster on the screen. */
export const alertAddress = (id: string) => address(null, "alerts", id);

/** The same for an incident. */
export const incidentAddress = (id: string) => address(null, "incidents", id);

/** What the commands of a runbook are for. */
export interface Subject {
  cluster?: string | null;
  /** Its hexadecimal id, or its name. */
  member?: string | null;
}

/** The path of a file below docs/, as the monitor knows it. */
export const manualPath = (file: string) => MANUAL + file.split("/").map(encodeURIComponent).join("/");

export const manualAddress = (file: string, { cluster, member }: Subject = {}) =>
  onMonitor(query(manualPath(file), { cluster, member: cluster ? member : null }));

export const GUIDE = "guide/README.md";

export const runbookFile = (rule: string) => `runbooks/${rule}.md`;

export const runbookAddress = (rule: string, subject: Subject) => manualAddress(runbookFile(rule), subject);

const CHANGED = "etcd-monitor:address";
let view: View | undefined;

function subscribe(listener: () => void): () => void {
  const changed = () => {
    view = undefined;
    listener();
  };
  addEventListener("popstate", changed);
  addEventListener(CHANGED, changed);
  return () => {
    removeEventListener("popstate", changed);
    removeEventListener(CHANGED, changed);
  };
}

export function useView(): View {
  return useSyncExternalStore(subscribe, () => {
    view ??= viewOf(currentPath(), location.search);
    return view;
  });
}

export function go(to: string, replace = false): void {
  if (replace) history.replaceState(null, "", to);
  else history.pushState(null, "", to);
  dispatchEvent(new window.Event(CHANGED));
  if (!replace) scrollTo(0, 0);
}

/** The present address with other parameters; null removes one. */
export function withParameters(changes: Record<string, string | null>): string {
  const parameters = new URLSearchParams(location.search);
  for (const [name, value] of Object.entries(changes)) {
    if (value === null) parameters.delete(name);
    else parameters.set(name, value);
  }
  // Times stay readable in links.
  const search = parameters.toString().replaceAll("%3A", ":");
  return location.pathname + (search ? `?${search}` : "");
}

export function setParameters(changes: Record<string, string | null>, replace = false): void {
  go(withParameters(changes), replace);
}
