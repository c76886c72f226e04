// The manual's contents and search, for a reader who has no login.
import { spawnSync } from "node:child_process";
import type { Browser, Page } from "playwright-core";
import { afterAll, beforeAll, expect, test } from "vitest";
import { EtcdCluster, Monitor } from "../dev/cluster.mjs";
import { openTab, pageUrl, saveScreenshot, startBrowser } from "./browser";
import { expectUsable } from "./fake_pages";

let browser: Browser;
let cluster: EtcdCluster;
let monitor: Monitor;
let url: string;

beforeAll(async () => {
  const hashed = spawnSync(Monitor.binary, ["user", "hash"], { input: "correct horse battery\n", encoding: "utf8" });
  const users = [{ name: "ann", password_hash: hashed.stdout.trim().split(/\s+/).at(-1), roles: ["viewer"] }];
  [cluster, browser] = await Promise.all([EtcdCluster.start("prod", 1), startBrowser()]);
  monitor = await Monitor.start([cluster], { api: { auth: { enabled: true, users } } });
  url = await pageUrl(monitor.url);
}, 60_000);

afterAll(async () => {
  await browser?.close();
  await monitor?.stop();
  await cluster?.stop();
});

const requested = (page: Page) => page.evaluate(() => performance.getEntriesByType("resource").map(({ name }) => name));

test("the search needs only the monitor, puts the guide and the runbooks first, and leads to the section", async () => {
  const { page, errors } = await openTab(browser, `${url}/docs/guide/backups.md`);
  await page.getByRole("navigation", { name: "Contents" }).getByRole("link", { name: "Recovery" }).waitFor();
  const pages = (await requested(page)).filter((name) => name.includes(".md"));
  expect(pages, "the page and the contents").toHaveLength(2);

  const field = page.getByLabel("Search the manual");
  const results = page.locator(".results a");
  await field.pressSequentially("QuorumLost");
  await page.getByRole("heading", { name: "results for “QuorumLost”" }).waitFor();
  expect(await results.first().getAttribute("href")).toBe("/docs/runbooks/QuorumLost.md");
  expect(await page.locator(".results h2").allInnerTexts()).toEqual(["Guide and runbooks", "Reference"]);
  expect((await requested(page)).filter((name) => !name.startsWith(url))).toEqual([]);
  await expectUsable(page, "search");

  await field.fill("<b>nowhere");
  await page.getByRole("heading", { name: "No results for “<b>nowhere”" }).waitFor();
  await field.fill("bucket policy");
  await page.locator("mark", { hasText: "policy" }).first().waitFor();
  await results.first().click();
  await page.waitForURL("**/guide/backups.md#store-backups-in-a-bucket");
  const heading = page.getByRole("heading", { name: "Store backups in a bucket" });
  await expect.poll(async () => (await heading.boundingBox())?.y).toBeLessThan(100);
  await page.goBack();
  await page.getByRole("heading", { name: "for “bucket policy”" }).waitFor();
  expect(errors()).toEqual([]);
  await page.context().close();
});

test("the contents stand beside the page, and fold away on a phone", async () => {
  const { page, errors } = await openTab(browser, `${url}/docs/runbooks/StandbyMissing.md`);
  const contents = page.getByRole("navigation", { name: "Contents" });
  const current = contents.locator("[aria-current]");
  await expect.poll(async () => (await current.boundingBox())?.y).toBeLessThan(880);
  await contents.getByRole("link", { name: "What to do" }).click();
  await page.waitForURL("**/StandbyMissing.md#what-to-do");
  await expectUsable(page, "contents");
  expect(await contents.isVisible()).toBe(false);
  await page.getByRole("button", { name: "Contents" }).click();
  await expect.poll(async () => (await current.boundingBox())?.y).toBeLessThan(880);
  await saveScreenshot(page, "contents-unfolded");
  await page.getByRole("link", { name: "Guide", exact: true }).click();
  await contents.getByRole("link", { name: "Recovery" }).waitFor();
  await page.getByRole("link", { name: "Runbooks", exact: true }).first().click();
  await contents.getByRole("link", { name: "QuorumLost" }).click();
  await page.getByRole("heading", { name: "QuorumLost" }).waitFor();
  await page.getByRole("button", { name: "Contents" }).click();
  await page.getByLabel("Search the manual").fill("runbook NoLeader");
  expect(await page.locator(".results a").first().getAttribute("href")).toBe("/docs/runbooks/NoLeader.md");
  expect(await contents.isVisible()).toBe(false);
  expect(errors()).toEqual([]);
  await page.context().close();
});
