// The dashboard of a monitor with authentication: login, permissions, logout.
import { spawnSync } from "node:child_process";
import type { Browser } from "playwright-core";
import { afterAll, beforeAll, expect, test } from "vitest";
import { EtcdCluster, Monitor } from "../dev/cluster.mjs";
import { accessibilityFaults, openMore, openTab, pageUrl, saveScreenshot, startBrowser } from "./browser";

const PASSWORD = "correct horse battery";
let browser: Browser;
let cluster: EtcdCluster;
let monitor: Monitor;
let url: string;

beforeAll(async () => {
  const hash = spawnSync(Monitor.binary, ["user", "hash"], { input: `${PASSWORD}\n`, encoding: "utf8" })
    .stdout.trim()
    .split(/\s+/)
    .at(-1);
  const users = [
    { name: "ann", password_hash: hash, roles: ["viewer"] },
    { name: "ben", password_hash: hash, roles: ["admin"] },
  ];
  cluster = await EtcdCluster.start("prod-eu", 1);
  monitor = await Monitor.start([cluster], { api: { auth: { enabled: true, users } } });
  url = await pageUrl(monitor.url);
  browser = await startBrowser();
}, 60_000);

afterAll(async () => {
  await browser?.close();
  await monitor?.stop();
  await cluster?.stop();
});

async function logIn(name: string, path: string) {
  const tab = await openTab(browser, url + path);
  await tab.page.getByLabel("Name").fill(name);
  await tab.page.getByLabel("Password").fill(PASSWORD);
  await tab.page.getByRole("button", { name: "Log in" }).click();
  return tab;
}

test("a viewer logs in, sees the page that was asked for, and logs out", async () => {
  const { page } = await logIn("ann", "/ui/c/prod-eu/keys");
  await page.getByText("Your roles do not include the permission “keys”.").waitFor();
  await openMore(page, "Benchmark");
  expect(await page.getByRole("button", { name: "Run a benchmark" }).isDisabled()).toBe(true);
  await page.getByRole("link", { name: "ann" }).click();
  await page.getByRole("button", { name: "Log out", exact: true }).click();
  await page.getByText("You are logged out.").waitFor();
  await page.goto(`${url}/ui/`);
  await page.getByRole("button", { name: "Log in" }).waitFor();
  await page.context().close();
});

test("an administrator may do all", async () => {
  const { page, errors } = await logIn("ben", "/ui/settings");
  await page.getByText("read, alert, operate, keys, admin").waitFor();
  errors(); // The first request without a session was refused.
  await openMore(page, "Keys");
  await page.getByRole("button", { name: "Browse" }).waitFor();
  expect(errors()).toEqual([]);
  await page.context().close();
});

test("a space after the name is ignored", async () => {
  const { page } = await logIn("ann ", "/ui/settings");
  await page.getByRole("link", { name: "ann" }).waitFor();
  await page.context().close();
});

test("after a wrong password, Back and Reload do not send it again", async () => {
  const { page } = await openTab(browser, `${url}/auth/login?next=/ui/settings`);
  for (const password of ["wrong", PASSWORD]) {
    await page.getByLabel("Name").fill("ann");
    await page.getByLabel("Password").fill(password);
    await page.getByRole("button", { name: "Log in" }).click();
    await page
      .getByRole(password === PASSWORD ? "navigation" : "alert")
      .first()
      .waitFor();
  }
  for (const step of [() => page.goBack(), () => page.reload()]) {
    expect((await step())?.request().method()).toBe("GET");
    await page.getByText("Logged in as ann.").waitFor();
  }
  await page.context().close();
});

test.each(["light", "dark"] as const)("the login page is part of the dashboard, %s", async (colorScheme) => {
  const { page, errors } = await openTab(browser, `${url}/auth/login`, { colorScheme });
  await page.getByLabel("Name").fill("ann");
  await page.getByLabel("Password").fill("wrong");
  await page.getByRole("button", { name: "Log in" }).click();
  await page.getByRole("alert").waitFor();
  await saveScreenshot(page, `login-${colorScheme}`);
  expect(await accessibilityFaults(page)).toEqual([]);
  expect(errors().filter((error) => !error.includes("401"))).toEqual([]);
  await page.context().close();
});
