// Serves the dashboard from its sources, and sends all other requests to a monitor.
// Usage: node dev/server.mjs MONITOR_URL [PORT], for example http://127.0.0.1:8080
import { spawnSync } from "node:child_process";
import { existsSync, readdirSync, readFileSync, statSync } from "node:fs";
import { createServer, request } from "node:http";
import { extname, join } from "node:path";
import { fileURLToPath } from "node:url";

const TYPES = { ".js": "text/javascript", ".css": "text/css", ".map": "application/json" };
const POLICY =
  "default-src 'self'; img-src 'self' data:; object-src 'none'; base-uri 'none'; form-action 'self'; frame-ancestors 'none'";

const root = fileURLToPath(new URL("..", import.meta.url));
const out = join(root, "../build/ui-dev");

let built = 0;

function build() {
  const files = readdirSync(join(root, "src"), { recursive: true });
  const newest = Math.max(...files.map((file) => statSync(join(root, "src", file)).mtimeMs));
  if (newest <= built) return;
  built = newest;
  spawnSync(join(root, "build.sh"), [out, "--sourcemap"], { stdio: "inherit" });
}

export function serve(monitor, port = 0) {
  const server = createServer((incoming, response) => {
    const path = new URL(incoming.url, "http://localhost").pathname;
    if (path === "/") return response.writeHead(303, { Location: "/ui/" }).end();
    if (path.startsWith("/ui/assets/")) {
      // The login page is the monitor's own, and asks for the names that its build gave.
      const file = join(out, path.slice("/ui/assets/".length).replace(/-[0-9a-f]{12}\./, "."));
      if (!existsSync(file)) return response.writeHead(404).end();
      return response
        .writeHead(200, { "Content-Type": TYPES[extname(file)], "Cache-Control": "no-store" })
        .end(readFileSync(file));
    }
    if (path.startsWith("/ui") || (path.startsWith("/docs/") && incoming.headers.accept?.includes("text/html"))) {
      build();
      const headers = {
        "Content-Type": "text/html; charset=utf-8",
        "Content-Security-Policy": POLICY,
        "Cache-Control": "no-store",
      };
      return response.writeHead(200, headers).end(readFileSync(join(root, "src/index.html")));
    }
    const outgoing = request(
      new URL(incoming.url, monitor),
      { method: incoming.method, headers: incoming.headers },
      (answer) => {
        response.writeHead(answer.statusCode, answer.headers);
        answer.pipe(response);
      },
    );
    outgoing.on("error", () => response.destroy());
    response.on("close", () => outgoing.destroy());
    incoming.pipe(outgoing);
  });
  return new Promise((resolve) => server.listen(port, "127.0.0.1", () => resolve(server)));
}

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  const server = await serve(process.argv[2] ?? "http://127.0.0.1:8080", Number(process.argv[3] ?? 5173));
  console.log(`http://127.0.0.1:${server.address().port}/ui/`);
}
