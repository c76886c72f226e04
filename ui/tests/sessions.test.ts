// With default settings: how long a session lasts, and where the ways to a login lead.
import { rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Browser } from "playwright-core";
import { afterAll, afterEach, beforeAll, expect, test } from "vitest";
import { EtcdCluster, Monitor } from "../dev/cluster.mjs";
import { accessibilityFaults, expectNoSidewaysScrolling, openTab, saveScreenshot, startBrowser } from "./browser";
import { DEFAULT_ACCESS, follow, linkFrom, linkTo, openNote, restartUnder, statusOf, WITH_INCIDENT } from "./logins";

const PHONE = { viewport: { width: 360, height: 740 } };
let browser: Browser;
let cluster: EtcdCluster;
let staging: EtcdCluster;
let monitor: Monitor;
let second: Monitor;

beforeAll(async () => {
  cluster = await EtcdCluster.start("prod-eu", 1);
  staging = await EtcdCluster.start("staging", 1);
  monitor = await Monitor.start([cluster], { ...DEFAULT_ACCESS, ...WITH_INCIDENT });
  second = await Monitor.start([cluster, staging], DEFAULT_ACCESS);
  browser = await startBrowser();
}, 90_000);

afterEach(() => Promise.all(browser.contexts().map((context) => context.close())));

afterAll(async () => {
  await browser?.close();
  await monitor?.stop();
  await second?.stop();
  await cluster?.stop();
  await staging?.stop();
});

const newPage = async (options = {}) => (await openTab(browser, "about:blank", options)).page;

async function loggedIn(options = {}) {
  const page = await newPage(options);
  await follow(page, linkTo(monitor));
  return page;
}

test("an open page continues after a restart with its note, and a logout stays in effect", async () => {
  const page = await loggedIn();
  const left = await loggedIn();
  const copied = await left.context().cookies();
  await left.goto(`${monitor.url}/auth/logout`);
  await left.getByRole("button", { name: "Log out", exact: true }).click();
  await left.getByText("You are logged out.").waitFor();
  const note = await openNote(page, monitor.url);
  await note.fill("The disk was replaced");

  await restartUnder(page, monitor);
  expect(await note.inputValue()).toBe("The disk was replaced");
  await page.getByRole("textbox", { name: "Your name" }).fill("ann");
  await note.press("Enter");
  await page.getByText("The disk was replaced").waitFor();
  await left.context().addCookies(copied);
  expect(await statusOf(left, "/api/v1/config")).toBe(401);
}, 150_000);

test("a form keeps its text while its user logs in again", async () => {
  const page = await loggedIn(PHONE);
  await page.goto(`${monitor.url}/ui/c/prod-eu/alerts`);
  await page.getByRole("button", { name: "New silence" }).click();
  await page.getByLabel("Reason").fill("planned upgrade");
  const title = await page.title();
  await page.context().clearCookies();
  await page.getByText("Your session has ended.").waitFor();
  expect(await page.getByLabel("Reason").isVisible()).toBe(false);
  await saveScreenshot(page, "session-ended");
  await expectNoSidewaysScrolling(page);

  await follow(await page.context().newPage(), await linkFrom(page));
  await page.getByLabel("Reason").waitFor();
  expect(await page.getByLabel("Reason").inputValue()).toBe("planned upgrade");
  await expect.poll(() => page.title(), { timeout: 20_000 }).toBe(title);
});

test("the sessions at two ports of one host both last", async () => {
  const page = await loggedIn();
  await follow(page, linkTo(second));
  expect(await statusOf(page, "/api/v1/config")).toBe(200);
  await page.goto(`${monitor.url}/health`);
  expect(await statusOf(page, "/api/v1/config")).toBe(200);
});

test("a preview neither gets a session nor uses the link up", async () => {
  const link = linkTo(monitor);
  expect((await fetch(link, { redirect: "manual" })).headers.get("set-cookie")).toBeNull();
  const scanner = await newPage();
  await scanner.goto(link, { waitUntil: "networkidle" });
  expect(await scanner.context().cookies()).toEqual([]);
  await saveScreenshot(scanner, "login-link");
  expect(await accessibilityFaults(scanner)).toEqual([]);

  const page = await newPage();
  await follow(page, link);
  expect(await statusOf(page, "/api/v1/config")).toBe(200);
});

test("the login from a runbook leads back to it, under the same host name", async () => {
  const wanted = `${monitor.url.replace("127.0.0.1", "localhost")}/docs/runbooks/NoLeader.md?cluster=prod-eu#what-to-do`;
  const { page } = await openTab(browser, wanted);
  await page.getByRole("banner").getByRole("link", { name: "Log in" }).click();
  await page.getByText("Run this command").waitFor();
  const link = await linkFrom(page);
  await follow(await page.context().newPage(), link);
  // The first tab notices the login.
  await page.waitForURL(wanted);

  const late = (await openTab(browser, link)).page;
  await late.getByText("This link has expired or has already been used.").waitFor();
  await saveScreenshot(late, "used-link");
  await follow(late, await linkFrom(late));
  expect(late.url()).toBe(wanted);
});

test.each([
  ["/ui", "/ui/c/prod-eu"],
  ["/auth/login?next=%2Fui%2Fsettings", "/ui/settings"],
  ["/ui/login?next=%2Fui%2Fsettings&used", "/ui/settings"],
])("the link for %s works", async (given, wanted) => {
  const page = await newPage();
  await follow(page, linkTo(monitor, monitor.url + given));
  await page.waitForURL(monitor.url + wanted);
  expect(await statusOf(page, "/api/v1/config")).toBe(200);
});

test("the login page does not lead to another site", async () => {
  const page = await loggedIn();
  await page.goto(`${monitor.url}/ui/login?next=${encodeURIComponent(`${second.url.replace("http:", "")}/ui/`)}`);
  await page.waitForURL(`${monitor.url}/ui/c/prod-eu`);
});

test("a logout ends an open event stream", async () => {
  const page = await loggedIn();
  const cookie = (await page.context().cookies()).map(({ name, value }) => `${name}=${value}`).join("; ");
  // Without a logout, the monitor ends the stream after a minute.
  const stream = await fetch(`${monitor.url}/api/v1/stream`, {
    headers: { cookie },
    signal: AbortSignal.timeout(55_000),
  });
  await page.goto(`${monitor.url}/ui/settings`);
  await page.getByRole("button", { name: "Log out", exact: true }).click();
  expect(await stream.text()).toContain("event: ready");
  expect((await fetch(`${monitor.url}/api/v1/stream`, { headers: { cookie } })).status).toBe(401);
}, 120_000);

test("a monitor that runs from memory accepts logins, and says that it cannot save a logout", async () => {
  await second.program?.stop();
  const file = join(second.folder, "state/state.db");
  rmSync(`${file}-wal`, { force: true });
  writeFileSync(file, "not a database, ".repeat(1000));
  await second.restart();
  const page = await newPage();
  await follow(page, linkTo(second, `${second.url}/ui/settings`));
  await page.getByRole("button", { name: "Log out", exact: true }).click();
  await page.getByText("You are logged out, but this has not been saved yet").waitFor();
  expect(await statusOf(page, "/api/v1/config")).toBe(401);
});

test("without a login, a cluster that is down comes first", async () => {
  const { page } = await openTab(browser, `${second.url}/ui/`);
  await page.getByRole("heading", { name: "staging: healthy" }).waitFor();
  await staging.kill(0);
  await expect
    .poll(async () => (await page.locator("h2").allInnerTexts()).map((text) => text.trim()), { timeout: 20_000 })
    .toEqual(["staging: no member responds", "prod-eu: healthy"]);
  await saveScreenshot(page, "public-down");
});
