// A real cluster loses its data, and an operator accepts that on the page.
import { rmSync } from "node:fs";
import { join } from "node:path";
import type { Browser } from "playwright-core";
import { afterAll, beforeAll, expect, test } from "vitest";
import { EtcdCluster, Monitor, waitFor } from "../dev/cluster.mjs";
import { accessibilityFaults, openTab, pageUrl, saveScreenshot, startBrowser } from "./browser";

let cluster: EtcdCluster;
let monitor: Monitor;
let browser: Browser;

beforeAll(async () => {
  cluster = await EtcdCluster.start("prod-eu");
  await fetch(`${cluster.members[0]?.client}/v3/kv/put`, { method: "POST", body: JSON.stringify({ key: "YQ==" }) });
  monitor = await Monitor.start([cluster]);
  const isHealthy = async () => (await (await fetch(`${monitor.url}/api/v1/cluster/status`)).json()).healthy;
  await waitFor(isHealthy, "the cluster is healthy", 60);
  await Promise.all([0, 1, 2].map((index) => cluster.kill(index)));
  for (const index of [0, 1]) {
    rmSync(join(cluster.folder, `prod-eu-infra${index + 1}`), { recursive: true });
    cluster.startMember(index);
  }
  browser = await startBrowser();
}, 120_000);
afterAll(async () => {
  await browser?.close();
  await monitor?.stop();
  await cluster?.stop();
});

test("an operator reads what will be lost, and accepts the loss", async () => {
  const { page, errors } = await openTab(browser, `${await pageUrl(monitor.url)}/ui/c/prod-eu`);
  await page.getByRole("button", { name: "Accept the loss" }).click({ timeout: 60_000 });
  const dialog = page.getByRole("dialog");
  await dialog.getByText(/up to revision 2 .* infra3 may have the only copy/).waitFor();
  await saveScreenshot(page, "accept-loss");
  expect(await accessibilityFaults(page)).toEqual([]);
  await dialog.getByLabel("Your name").fill("ann");
  await dialog.getByRole("button", { name: "Give up the lost data" }).click();
  await page.getByText(/Do not start or replace infra3/).waitFor({ state: "detached" });
  expect(errors()).toEqual([]);
  await page.context().close();
}, 120_000);
