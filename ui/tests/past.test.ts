// What a real monitor shows about the past: the writes, a new count of the keys, and the commands of the change log.
import { execSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import type { Browser } from "playwright-core";
import { afterAll, beforeAll, expect, test } from "vitest";
import { EtcdCluster, Monitor, waitFor } from "../dev/cluster.mjs";
import type { Backups } from "../src/data/types";
import { accessibilityFaults, openTab, pageUrl, startBrowser } from "./browser";

let folder: string;
let cluster: EtcdCluster;
let monitor: Monitor;
let browser: Browser;
let url: string;
/** Whole seconds. /config/mode was "old" then. */
let before: number;

async function put(key: string, value: string): Promise<void> {
  const body = JSON.stringify({ key: btoa(key), value: btoa(value) });
  expect((await fetch(`${cluster.members[0]?.client}/v3/kv/put`, { method: "POST", body })).ok).toBe(true);
}

const backups = async (): Promise<Backups> => (await fetch(`${monitor.url}/api/v1/backups`)).json();
const sleep = (milliseconds: number) => new Promise((resolve) => setTimeout(resolve, milliseconds));

beforeAll(async () => {
  folder = mkdtempSync(join(tmpdir(), "etcd-monitor-ui-"));
  // The restore scripts need a host for each member.
  cluster = await EtcdCluster.start("prod-eu", 1);
  await put("/config/mode", "first");
  monitor = await Monitor.start([cluster], { backup: { directory: join(folder, "backups") } });
  url = `${await pageUrl(monitor.url)}/ui/c/prod-eu`;
  browser = await startBrowser();
  await waitFor(async () => (await backups()).changes.state === "capturing", "changes are captured", 90);
  await put("/config/mode", "old");
  await sleep(3000);
  before = Math.floor(Date.now() / 1000) * 1000;
  await sleep(2000);
  await put("/config/mode", "new");
  for (let index = 0; index < 300; index += 1) await put(`/jobs/${index}`, "x".repeat(100));
}, 180_000);

afterAll(async () => {
  await browser?.close();
  await monitor?.stop();
  await cluster?.stop();
  rmSync(folder, { recursive: true, force: true });
});

test("the Keys page names the most written prefix, and counts the keys on request", async () => {
  const { page, errors } = await openTab(browser, `${url}/keys`);
  await page.getByRole("button", { name: "Count now" }).click();
  await page.getByText("Counted at").waitFor();
  await page.getByRole("heading", { name: /in 301 keys.*\/jobs\/ holds/ }).waitFor();
  await page.getByRole("button", { name: "Writes over time" }).click();
  await page
    .locator(".write-table tbody tr")
    .first()
    .getByRole("link", { name: "/jobs/" })
    .waitFor({ timeout: 90_000 });
  // The selection ends after the present, with the current minute.
  await page.getByRole("region", { name: /^Writes:/ }).press("Shift+ArrowLeft");
  await page.getByText(/^selected: /).waitFor();
  expect(await accessibilityFaults(page)).toEqual([]);
  expect(errors()).toEqual([]);
  await page.context().close();
}, 150_000);

test("the commands of the Backups page get an overwritten key back", async () => {
  const isCovered = async () => (await backups()).changes.covered.some(({ until }) => Date.parse(until) > before);
  await waitFor(isCovered, "the changes are stored", 90);
  const { page, errors } = await openTab(browser, `${url}/backups?restore=`, { timezoneId: "Asia/Tokyo" });
  const form = page.getByRole("region", { name: "Point-in-time recovery" });
  const inTokyo = new Date(before + 9 * 3_600_000).toISOString();
  await form.getByLabel("Time").fill(inTokyo.replace(/(:00)?\.000Z$/, ""));
  await form.getByLabel("Key or prefix").fill("/config/mode");
  expect(await form.getByRole("status").innerText()).toBe("");
  const [get, revert, restore] = await form.locator("code").allInnerTexts();
  const env = { ...process.env, XDG_STATE_HOME: folder, PATH: `${dirname(Monitor.binary)}:${process.env.PATH}` };
  const run = (command = "") => execSync(command, { cwd: folder, env, shell: "bash", encoding: "utf8" });
  expect(run(get)).toBe("/config/mode\nold\n");
  expect(run(restore)).toContain("restore.sh");
  run(`${revert} --yes`);
  expect(run(get?.replace(/ --at=\S+/, ""))).toBe("/config/mode\nold\n");
  expect(errors()).toEqual([]);
  await page.context().close();
}, 180_000);
