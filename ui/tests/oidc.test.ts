// A login at a real OIDC issuer, which scripts/fetch/get-test-issuer.sh installs.
import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import type { Browser } from "playwright-core";
import { afterAll, beforeAll, expect, test } from "vitest";
import { EtcdCluster, Monitor, startServer } from "../dev/cluster.mjs";
import { openTab, startBrowser } from "./browser";

const inSources = (path: string) => fileURLToPath(new URL(`../../${path}`, import.meta.url));
const folder = mkdtempSync(join(tmpdir(), "etcd-monitor-oidc-"));
let issuer: Awaited<ReturnType<typeof startServer>>;
let cluster: EtcdCluster;
let monitor: Monitor;
let browser: Browser;

beforeAll(async () => {
  const [cert, key] = [join(folder, "cert.pem"), join(folder, "key.pem")];
  const request = "req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=localhost".split(" ");
  const files = ["-addext", "subjectAltName=IP:127.0.0.1", "-keyout", key, "-out", cert];
  execFileSync("openssl", [...request, ...files], { stdio: "ignore" });
  const words = [inSources("tests/kit/oidc/issuer.mjs"), inSources(".deps/oidc/node_modules"), cert, key];
  issuer = await startServer("node", words, join(folder, "issuer.log"));
  cluster = await EtcdCluster.start("prod-eu", 1);
  const issuers = [
    {
      url: issuer.url,
      ca_file: cert,
      client_id: "monitor",
      client_secret: "a secret: with %41 colon",
      audiences: ["etcd-monitor"],
      name_claim: "email",
      scope: "openid groups",
      roles: { sre: "operator" },
    },
  ];
  monitor = await Monitor.start([cluster], {
    api: { anonymous_role: "", tls: { cert_file: cert, key_file: key }, auth: { enabled: true, issuers } },
  });
  browser = await startBrowser();
}, 90_000);

afterAll(async () => {
  await browser?.close();
  await monitor?.stop();
  await cluster?.stop();
  await issuer?.program.stop();
  rmSync(folder, { recursive: true, force: true });
});

test.each([
  ["/ui/c/prod-eu/alerts?tab=rules", "QuorumLost"],
  ["/ui/c/prod-eu/metrics?from=6h&by=member", "latest values"],
  ["/ui/c/prod-eu/benchmark?against=a+b%26c", "Run a benchmark"],
])("the login ends on %s", async (path, text) => {
  const { page, errors } = await openTab(browser, monitor.url + path, { ignoreHTTPSErrors: true });
  await page.getByRole("link", { name: "ann@example.com" }).waitFor();
  await page.getByText(text).first().waitFor();
  expect(page.url()).toBe(monitor.url + path);
  expect(errors().filter((error) => !error.includes("401"))).toEqual([]);
  await page.context().close();
});

test("after a session has ended, the login leads back to the open page", async () => {
  const wanted = `${monitor.url}/ui/c/prod-eu/alerts?tab=rules`;
  const { page } = await openTab(browser, `${monitor.url}/ui/c/prod-eu/alerts`, { ignoreHTTPSErrors: true });
  await page.getByRole("button", { name: "Rules" }).click();
  await page.getByText("QuorumLost").first().waitFor();
  const callback = page.waitForRequest("**/auth/callback?**");
  await page.context().clearCookies();
  await callback;
  await page.waitForURL(wanted);
  await page.getByText("QuorumLost").first().waitFor();
  await page.context().close();
});
