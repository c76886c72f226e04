// A repair of a real cluster: proposed, approved on the page, done.
import type { Browser } from "playwright-core";
import { afterAll, beforeAll, expect, test, vi } from "vitest";
import { EtcdCluster, Monitor } from "../dev/cluster.mjs";
import { accessibilityFaults, openMore, openTab, pageUrl, saveScreenshot, startBrowser } from "./browser";

let cluster: EtcdCluster;
let monitor: Monitor;
let browser: Browser;

const MEGABYTE = "x".repeat(1_000_000);

/** The JSON of etcd's own gateway. */
async function call(path: string, body: object): Promise<{ header: { revision: string }; dbSizeInUse: string }> {
  const answer = await fetch(`${cluster.members[0]?.client}/v3/${path}`, {
    method: "POST",
    body: JSON.stringify(body),
  });
  expect(answer.status).toBe(200);
  return answer.json();
}

async function leaveFreeSpace(): Promise<void> {
  const key = (name: string) => Buffer.from(name).toString("base64");
  for (let number = 0; number < 12; number += 1)
    await call("kv/put", { key: key(`big${number}`), value: Buffer.from(MEGABYTE).toString("base64") });
  const { header } = await call("kv/deleterange", { key: key("big"), range_end: key("bih") });
  await call("kv/compaction", { revision: header.revision, physical: true });
  // etcd counts the pages of deleted keys as free after the next commits, and commits a batch of writes every 100 ms.
  const inUse = async () => {
    await call("kv/put", { key: key("small"), value: key("1") });
    return Number((await call("maintenance/status", {})).dbSizeInUse);
  };
  await vi.waitUntil(async () => (await inUse()) < MEGABYTE.length, { interval: 200, timeout: 20_000 });
  await inUse(); // for the other members
}

beforeAll(async () => {
  cluster = await EtcdCluster.start("prod-eu");
  await leaveFreeSpace();
  const endpoints = cluster.members.map((member) => member.client);
  const remediation = { mode: "approve", defragment: { min_size: "1MiB" } };
  monitor = await Monitor.start([cluster], { clusters: [{ name: cluster.name, endpoints, remediation }] });
  browser = await startBrowser();
}, 60_000);
afterAll(async () => {
  await browser?.close();
  await monitor?.stop();
  await cluster?.stop();
});

test("an operator approves a defragmentation on the page and sees its result", async () => {
  const { page, errors } = await openTab(browser, `${await pageUrl(monitor.url)}/ui/c/prod-eu`);
  await page.getByText("Defragmentation is waiting for your approval.").waitFor({ timeout: 60_000 });
  await page.getByText("2 of 3 up during this step, 2 needed").first().waitFor();
  await saveScreenshot(page, "repair-proposed");
  expect(await accessibilityFaults(page)).toEqual([]);
  await page.getByRole("button", { name: "Approve" }).click();
  await page.getByRole("button", { name: "Start the repair" }).click();
  await page.getByText("Defragmentation is in progress.").waitFor();
  await openMore(page, "Repairs");
  await page.getByRole("cell", { name: /All members were defragmented/ }).waitFor({ timeout: 120_000 });
  await page.getByText("4 steps").click();
  await page
    .getByText(/^defragment infra/)
    .first()
    .waitFor();
  await saveScreenshot(page, "repair-done");
  expect(await accessibilityFaults(page)).toEqual([]);
  expect(errors()).toEqual([]);
  await page.context().close();
}, 240_000);
