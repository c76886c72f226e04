// The audit log of a monitor with logins: who did what, and its filters.
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Browser, Page } from "playwright-core";
import { afterAll, beforeAll, expect, test } from "vitest";
import { EtcdCluster, Monitor, waitFor } from "../dev/cluster.mjs";
import {
  accessibilityFaults,
  expectNoSidewaysScrolling,
  openTab,
  pageUrl,
  saveScreenshot,
  startBrowser,
} from "./browser";
import { run } from "./logins";

const PASSWORD = "correct horse battery";
let browser: Browser;
let cluster: EtcdCluster;
let monitor: Monitor;
let page: Page;
let url: string;

async function logIn(name: string, password = PASSWORD): Promise<Page> {
  const tab = await openTab(browser, `${url}/auth/login?next=/ui/audit`);
  await tab.page.getByLabel("Name").fill(name);
  await tab.page.getByLabel("Password").fill(password);
  await tab.page.getByRole("button", { name: "Log in" }).click();
  await tab.page.waitForURL(/\/ui\/audit$|failed/);
  return tab.page;
}

const post = (from: Page, path: string, data: object) => from.request.post(`${url}/api/v1/${path}`, { data });
const row = (name: string | RegExp) => page.getByRole("row", { name });

beforeAll(async () => {
  const hash = run("etcd-monitor user hash", `${PASSWORD}\n`).split(/\s+/).at(-1);
  const users = [
    { name: "ann", password_hash: hash, roles: ["admin"] },
    { name: "ben", password_hash: hash, roles: ["viewer"] },
  ];
  cluster = await EtcdCluster.start("prod-eu", 1);
  monitor = await Monitor.start([cluster], { api: { auth: { enabled: true, users } } });
  url = await pageUrl(monitor.url);
  browser = await startBrowser();

  await logIn(PASSWORD, "ann");
  const ben = await logIn("ben");
  await post(ben, "repairs/stop-all", {});
  await ben.goto(`${url}/auth/logout`);
  await ben.getByRole("button", { name: "Log out everywhere" }).click();
  await ben.getByText("You are logged out.").waitFor();
  page = await logIn("ann");
  await post(page, "silences", { matchers: ["cluster=prod-eu"], for: "2h", comment: "<b>new disks</b>" });
  const config = join(monitor.folder, "config.yaml");
  run(`etcd-monitor token create ci --role=operator --config=${config}`);
  writeFileSync(config, readFileSync(config, "utf8").replace('"viewer"', '"operator"'));
  monitor.program?.child.kill("SIGHUP");
  const entries = async () => (await page.request.get(`${url}/api/v1/audit`)).text();
  await waitFor(async () => (await entries()).includes("user roles"), "the reload");
}, 120_000);

afterAll(async () => {
  await browser?.close();
  await monitor?.stop();
  await cluster?.stop();
});

test("says who did what", async () => {
  await page.reload();
  for (const name of [
    "ann logged in with a password succeeded",
    /ben tried to stop all repairs .*refused: not permitted/,
    "ben logged out everywhere succeeded",
    "ann created a silence for 2 h Alerts in prod-eu Reason: <b>new disks</b> succeeded",
    "created the token ci as operator",
    "changed the roles of ben from viewer to operator",
  ])
    await row(name).waitFor();
  for (const colorScheme of ["light", "dark"] as const)
    for (const width of [360, 1440]) {
      await page.emulateMedia({ colorScheme });
      await page.setViewportSize({ width, height: 900 });
      await saveScreenshot(page, `audit-log-${colorScheme}-${width}`);
      await expectNoSidewaysScrolling(page);
      expect(await accessibilityFaults(page)).toEqual([]);
    }
}, 120_000);

test("does not have a password that was typed as the name", async () => {
  expect(await (await page.request.get(`${url}/api/v1/audit`)).text()).not.toContain(PASSWORD);
  await row(/anonymous tried to log in with a password .*refused: unknown user/).waitFor();
});

test("filters by the kind of action, the result and the user", async () => {
  const users = () => page.locator("tbody td:nth-child(2)").allTextContents();
  await page.getByRole("button", { name: "Logins" }).click();
  await expect.poll(users, { timeout: 20_000 }).toEqual(["ann", "ben", "ben", "anonymous"]);
  await page.getByRole("button", { name: "Refused or failed" }).click();
  await expect.poll(users, { timeout: 20_000 }).toEqual(["anonymous"]);
  await page.getByRole("button", { name: "Operations" }).click();
  await expect.poll(users, { timeout: 20_000 }).toEqual(["ben"]);
  await page.getByLabel("User").fill("ann");
  await page.keyboard.press("Enter");
  await page.getByText("No matching entries").waitFor();
});
