// A database that is really full: its repair is rejected and resumed, and then it fills again.
import { join } from "node:path";
import type { Browser, Page } from "playwright-core";
import { afterAll, beforeAll, expect, test } from "vitest";
import { EtcdCluster, Monitor } from "../dev/cluster.mjs";
import { openTab, pageUrl, saveScreenshot, startBrowser } from "./browser";

const PATIENT = { timeout: 90_000 };
let cluster: EtcdCluster;
let monitor: Monitor;
let browser: Browser;
let url: string;

beforeAll(async () => {
  cluster = await EtcdCluster.start("prod-eu", 1, [{ command: ["env", "ETCD_QUOTA_BACKEND_BYTES=16000000"] }]);
  const endpoints = cluster.members.map((member) => member.client);
  monitor = await Monitor.start([cluster], {
    clusters: [{ name: cluster.name, endpoints, remediation: { mode: "approve" } }],
    monitoring: { health_check_interval: "5s", metrics_interval: "1s" },
    backup: { directory: join(cluster.folder, "backups") },
  });
  url = `${await pageUrl(monitor.url)}/ui/c/prod-eu`;
  browser = await startBrowser();
}, 60_000);

afterAll(async () => {
  await browser?.close();
  await monitor?.stop();
  await cluster?.stop();
});

/** Overwrites one key until etcd refuses, so that old revisions take the space. */
async function fill(prefix: string): Promise<void> {
  const body = JSON.stringify({ key: btoa(`${prefix}state`), value: btoa("x".repeat(100_000)) });
  while ((await fetch(`${cluster.members[0]?.client}/v3/kv/put`, { method: "POST", body })).ok)
    await new Promise((resolve) => setTimeout(resolve, 150));
}

async function confirm(page: Page, button: string, answer = button): Promise<void> {
  await page.getByRole("button", { name: button }).click(PATIENT);
  await page.getByRole("dialog").getByRole("button", { name: answer, exact: true }).click();
}

test("a rejected repair of a full database can be resumed", async () => {
  await fill("/first/");
  const { page } = await openTab(browser, url);
  await page.locator(".reasons", { hasText: "/first/" }).waitFor(PATIENT);
  await page.goto(`${url}/repairs`);
  await confirm(page, "Reject");
  await confirm(page, "Resume repairs", "Resume");
  await confirm(page, "Approve", "Start the repair");
  await page.getByRole("cell", { name: "done", exact: true }).waitFor(PATIENT);
  await page.goto(`${url}/backups`);
  await page
    .locator("table.backups")
    .getByRole("cell", { name: /^16\.\d MB$/ })
    .first()
    .waitFor();
}, 300_000);

test("when the database fills again, the incident has the present cause", async () => {
  const { page } = await openTab(browser, url);
  await page.getByRole("heading", { name: "Healthy" }).waitFor(PATIENT);
  await fill("/second/");
  await page.getByRole("heading", { name: "The database is full." }).waitFor(PATIENT);
  await page.getByText("each member in turn is unavailable while it is defragmented").waitFor();
  await page.getByRole("link", { name: "Open incident" }).click();
  const cause = page.locator(".incident .next > div", { has: page.getByRole("heading", { name: /cause/i }) });
  await expect.poll(() => cause.innerText(), PATIENT).toContain("/second/");
  expect(await cause.innerText()).not.toMatch(/\/first\/|ended/);
  await page.locator("section", { hasText: "Earlier outages" }).getByText("/first/").waitFor();
  await saveScreenshot(page, "full-again");
}, 300_000);
