// Logins at a real OIDC issuer that do not take the direct way.
import { execFileSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import type { Browser } from "playwright-core";
import { afterAll, beforeAll, expect, test } from "vitest";
import { EtcdCluster, Monitor, startServer } from "../dev/cluster.mjs";
import { openTab, saveScreenshot, startBrowser } from "./browser";
import { statusOf } from "./logins";

const SECRET = "a secret: with %41 colon";
const PAGE = "/ui/c/prod-eu/alerts?tab=rules";
const inSources = (path: string) => fileURLToPath(new URL(`../../${path}`, import.meta.url));
const folder = mkdtempSync(join(tmpdir(), "etcd-monitor-issuer-"));
const [cert, key] = [join(folder, "cert.pem"), join(folder, "key.pem")];
let issuer: Awaited<ReturnType<typeof startServer>>;
let cluster: EtcdCluster;
let monitor: Monitor;
let browser: Browser;

beforeAll(async () => {
  const request = "req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=localhost".split(" ");
  const files = ["-addext", "subjectAltName=IP:127.0.0.1", "-keyout", key, "-out", cert];
  execFileSync("openssl", [...request, ...files], { stdio: "ignore" });
  const words = [inSources("tests/kit/oidc/issuer.mjs"), inSources(".deps/oidc/node_modules"), cert, key];
  issuer = await startServer("node", words, join(folder, "issuer.log"));
  cluster = await EtcdCluster.start("prod-eu", 1);
  monitor = await Monitor.start([cluster], { api: { anonymous_role: "", tls: { cert_file: cert, key_file: key } } });
  browser = await startBrowser();
}, 90_000);

afterAll(async () => {
  await browser?.close();
  await monitor?.stop();
  await cluster?.stop();
  await issuer?.program.stop();
  rmSync(folder, { recursive: true, force: true });
});

/** Restarts the monitor with these settings of the issuer. */
async function configure(changes: object = {}): Promise<void> {
  const file = join(monitor.folder, "config.yaml");
  const settings = JSON.parse(readFileSync(file, "utf8"));
  const client = { client_id: "monitor", client_secret: SECRET, audiences: ["etcd-monitor"], scope: "openid groups" };
  const known = { url: issuer.url, ca_file: cert, name_claim: "email", roles: { sre: "admin" }, ...client };
  settings.api.auth = { enabled: true, issuers: [{ ...known, ...changes }] };
  settings.alerts = { external_url: monitor.url };
  await monitor.program?.stop();
  writeFileSync(file, JSON.stringify(settings));
  await monitor.restart();
}

const open = async (url: string) => (await openTab(browser, url, { ignoreHTTPSErrors: true })).page;

test("a refusal of the client's secret is shown with its reason, and the next attempt keeps the page", async () => {
  await configure({ client_secret: "outdated" });
  const page = await open(monitor.url + PAGE);
  await page.getByText("status 401: invalid_client: client authentication failed").waitFor();
  await saveScreenshot(page, "issuer-refusal");
  await configure();
  await page.getByRole("link", { name: /^Continue with/ }).click();
  await page.getByRole("link", { name: "ann@example.com" }).waitFor();
  expect(page.url()).toBe(monitor.url + PAGE);
  await page.context().close();
});

test("a session outlasts a restart, but not a changed mapping of roles", async () => {
  await configure();
  const page = await open(monitor.url + PAGE);
  await page.getByRole("link", { name: "ann@example.com" }).waitFor();
  await page.goto(`${monitor.url}/health`);
  await configure();
  expect(await statusOf(page, "/api/v1/config")).toBe(200);
  await configure({ roles: { sre: "viewer" } });
  expect(await statusOf(page, "/api/v1/config")).toBe(401);
  await page.context().close();
});

test("a login that starts under another host name ends on its page", async () => {
  await configure();
  const page = await open(monitor.url.replace("127.0.0.1", "localhost") + PAGE);
  await page.getByRole("link", { name: "ann@example.com" }).waitFor();
  expect(page.url()).toBe(monitor.url + PAGE);
  await page.context().close();
});

test("a login in another tab does not replace an unfinished one", async () => {
  await configure();
  const page = await open("about:blank");
  const begin = async (next: string) => {
    const answer = await page.request.get(`${monitor.url}/auth/login?next=${encodeURIComponent(next)}`, {
      maxRedirects: 0,
    });
    return answer.headers().location ?? "";
  };
  for (let abandoned = 0; abandoned < 10; abandoned += 1) await begin("/ui/");
  const first = await begin(PAGE);
  await begin("/ui/settings");
  expect(await page.context().cookies()).toHaveLength(8);
  await page.goto(first);
  await page.getByRole("link", { name: "ann@example.com" }).waitFor();
  expect(page.url()).toBe(monitor.url + PAGE);
  await page.context().close();
});
