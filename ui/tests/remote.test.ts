// A browser on another machine: over plain HTTP, and through a proxy that terminates TLS.
import { execFileSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { request } from "node:http";
import { createServer } from "node:https";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Browser } from "playwright-core";
import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";
import { EtcdCluster, Monitor } from "../dev/cluster.mjs";
import { openTab, saveScreenshot, startBrowser } from "./browser";
import { follow, linkFrom, statusOf } from "./logins";
import { MONITOR_ADDRESS, Network } from "./network";

const PAGE = "/ui/c/prod-eu/alerts";
const folder = mkdtempSync(join(tmpdir(), "etcd-monitor-remote-"));
let network: Network;
let cluster: EtcdCluster;
let browser: Browser;

beforeAll(async () => {
  network = await Network.start(1);
  cluster = await EtcdCluster.start("prod-eu", 1);
  browser = await startBrowser((chromium) => {
    const script = join(folder, "chromium");
    writeFileSync(script, `#!/bin/sh\nexec ${network.places[0]?.command.join(" ")} ${chromium} "$@"\n`, {
      mode: 0o700,
    });
    return script;
  });
}, 60_000);

afterAll(async () => {
  await browser?.close();
  await cluster?.stop();
  network?.stop();
  rmSync(folder, { recursive: true, force: true });
});

async function startMonitor(more: object = {}) {
  const monitor = await Monitor.start([cluster], { api: { host: "0.0.0.0", anonymous_role: "" }, ...more });
  onTestFinished(() => monitor.stop());
  return { monitor, direct: monitor.url.replace("127.0.0.1", MONITOR_ADDRESS) };
}

test("over plain HTTP, a session can only read, and the page says why", async () => {
  const { direct } = await startMonitor();
  const { page } = await openTab(browser, direct + PAGE);
  await follow(page, await linkFrom(page));
  expect(page.url()).toBe(direct + PAGE);
  await page.getByText("Read-only. A credential that is sent over plain").waitFor();
  await saveScreenshot(page, "plain-http");
  expect(await page.getByRole("button", { name: "New silence" }).count()).toBe(0);
  expect(await statusOf(page, "/api/v1/config")).toBe(403);
  const silence = { method: "POST", body: JSON.stringify({ matchers: ["cluster=prod-eu"], for: "1h" }) };
  expect(await page.evaluate(async (init) => (await fetch("/api/v1/silences", init)).status, silence)).toBe(403);
  await page.context().close();
});

test("with an https external_url, a login over plain HTTP continues there, and may make changes", async () => {
  const certificate = "req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=localhost";
  execFileSync("openssl", `${certificate} -keyout key.pem -out cert.pem`.split(" "), { cwd: folder, stdio: "ignore" });
  const [key, cert] = ["key.pem", "cert.pem"].map((name) => readFileSync(join(folder, name)));
  const external = `https://${MONITOR_ADDRESS}:8443`;
  const { monitor, direct } = await startMonitor({ alerts: { external_url: external } });
  const proxy = createServer({ key, cert }, (incoming, response) => {
    const { method, headers } = incoming;
    const outgoing = request(monitor.url + incoming.url, { method, headers }, (answer) =>
      answer.pipe(response.writeHead(answer.statusCode ?? 502, answer.headers)),
    );
    response.on("close", () => outgoing.destroy());
    incoming.pipe(outgoing.on("error", () => response.destroy()));
  }).listen(8443, MONITOR_ADDRESS);
  onTestFinished(() => void proxy.close());

  const { page } = await openTab(browser, direct + PAGE, { ignoreHTTPSErrors: true });
  await page.goto(await linkFrom(page));
  await page.getByRole("button", { name: "Log in" }).click();
  await page.getByText(`Logins require HTTPS, because alerts.external_url is ${external}.`).waitFor();
  await saveScreenshot(page, "https-required");
  await page.getByRole("link", { name: "Continue there" }).click();
  await page.getByRole("button", { name: "Log in" }).click();
  await page.getByRole("button", { name: "New silence" }).click();
  expect(page.url()).toBe(external + PAGE);
  expect(await page.context().cookies()).toMatchObject([{ name: expect.stringMatching(/^__Host-/), secure: true }]);
  await page.getByLabel("Reason").fill("planned upgrade");
  await page.getByLabel("Your name").fill("ann");
  await page.getByRole("button", { name: /^Silence for/ }).click();
  await page.getByRole("cell", { name: "planned upgrade" }).waitFor();
  await page.context().close();
});
