// A real partition: five members, whose links are cut between three of them and the other two.
import { afterAll, beforeAll, expect, test } from "vitest";
import { EtcdCluster, Monitor, quickAlerts } from "../dev/cluster.mjs";
import { accessibilityFaults, openTab, pageUrl, saveScreenshot, startBrowser } from "./browser";
import { Network } from "./network";

const SIDES = [
  [0, 1, 2],
  [3, 4],
] as [number[], number[]];
let stop: (() => unknown)[] = [];
let network: Network;
let url: string;

beforeAll(async () => {
  network = await Network.start(5);
  stop = [() => network.stop()];
  const cluster = await EtcdCluster.start("payments", 5, network.places);
  stop.unshift(() => cluster.stop());
  const monitor = await Monitor.start([cluster], await quickAlerts());
  stop.unshift(() => monitor.stop());
  url = await pageUrl(monitor.url);
}, 90_000);
afterAll(async () => {
  for (const each of stop) await each();
});

test("a partition is visible in the headline, the matrix and the members, and so is its end", async () => {
  const browser = await startBrowser();
  stop.unshift(() => browser.close());
  const { page, errors } = await openTab(browser, `${url}/ui/c/payments`);
  await page.getByRole("heading", { name: "Healthy. Tolerates the loss of 2 members." }).waitFor({ timeout: 30_000 });
  network.split(...SIDES);
  await page.getByRole("heading", { name: "The network is partitioned." }).waitFor({
    timeout: 60_000,
  });
  // From each of the three to each of the two, and back.
  await expect.poll(() => page.getByRole("cell", { name: "✕ cut" }).count(), { timeout: 30_000 }).toBe(12);
  await expect.poll(() => page.getByText(/cut off/).count()).toBeGreaterThanOrEqual(2);
  await saveScreenshot(page, "partition-real");
  expect(await accessibilityFaults(page)).toEqual([]);
  network.heal(...SIDES);
  // Its alerts fire for up to a minute after it.
  await page.getByRole("heading", { name: "Healthy." }).waitFor({ timeout: 120_000 });
  expect(errors()).toEqual([]);
}, 240_000);
