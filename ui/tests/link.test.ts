// With default settings, a browser sees the public part until it follows the link of `etcd-monitor open`.
import { execSync } from "node:child_process";
import type { Browser } from "playwright-core";
import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";
import { EtcdCluster, Monitor } from "../dev/cluster.mjs";
import { accessibilityFaults, openTab, saveScreenshot, startBrowser } from "./browser";
import { follow, linkTo, statusOf } from "./logins";

let browser: Browser;
let cluster: EtcdCluster;
let monitor: Monitor;

beforeAll(async () => {
  cluster = await EtcdCluster.start("prod-eu", 1);
  monitor = await Monitor.start([cluster], { api: { anonymous_role: "" } });
  browser = await startBrowser();
}, 60_000);

afterAll(async () => {
  await browser?.close();
  await monitor?.stop();
  await cluster?.stop();
});

test("the link logs in once, and leads to the page that was asked for", async () => {
  const wanted = `${monitor.url}/ui/c/prod-eu/alerts?tab=rules`;
  const { page } = await openTab(browser, wanted);
  await page.getByRole("heading", { name: "prod-eu: healthy" }).waitFor();
  await page.getByRole("cell", { name: "infra1 leader" }).waitFor();
  await saveScreenshot(page, "public");
  expect(await accessibilityFaults(page)).toEqual([]);

  const command = (await page.locator(".command code").textContent()) ?? "";
  const typed = command.replace(/^(sudo )?etcd-monitor/, Monitor.binary);
  const link = execSync(typed, { encoding: "utf8", stdio: "pipe" }).trim();
  const second = await page.context().newPage();
  await second.goto(link);
  await second.getByRole("button", { name: "Log in" }).click();
  await second.getByText("QuorumLost").first().waitFor();
  expect(second.url()).toBe(wanted);
  await second.goto(`${monitor.url}/ui/settings`);
  await second.getByText("read, alert, operate, keys, admin").waitFor();
  // The first tab notices the login.
  await page.getByText("QuorumLost").first().waitFor();

  const other = await openTab(browser, link);
  await other.page.getByText("This link has expired or has already been used.").waitFor();
  await other.page.goto(wanted);
  await other.page.getByRole("heading", { name: "Log in to see" }).waitFor();
});

test("a second click logs in, although the browser has discarded the response to the first", async () => {
  const { page } = await openTab(browser, linkTo(monitor));
  const form = await page.locator("form").evaluate((element: HTMLFormElement) => ({
    action: element.action,
    fields: [...new FormData(element)] as string[][],
  }));
  const first = await fetch(form.action, {
    method: "POST",
    body: new URLSearchParams(form.fields),
    redirect: "manual",
  });
  expect(first.headers.has("Set-Cookie")).toBe(true);
  await page.getByRole("button", { name: "Log in" }).click();
  await page.waitForURL("**/ui/**");
  expect(await statusOf(page, "/api/v1/alerts")).toBe(200);
});

test("at a forwarded port, the cookie is not Secure, which Safari would drop", async () => {
  const behindProxy = await Monitor.start([cluster], {
    api: { anonymous_role: "" },
    alerts: { external_url: "https://monitor.example" },
  });
  onTestFinished(() => behindProxy.stop());
  const { page } = await openTab(browser, behindProxy.url);
  await follow(page, linkTo(behindProxy));
  expect(page.url()).toContain(behindProxy.url);
  expect(await page.context().cookies()).toMatchObject([{ secure: false, httpOnly: true }]);
  expect(await statusOf(page, "/api/v1/alerts")).toBe(200);
});
