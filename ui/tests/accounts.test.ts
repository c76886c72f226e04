// With passwords: what ends a session, the login pages, and what a role is shown.
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Browser, Page } from "playwright-core";
import { afterAll, afterEach, beforeAll, expect, test } from "vitest";
import { EtcdCluster, Monitor, waitFor } from "../dev/cluster.mjs";
import { accessibilityFaults, openTab, saveScreenshot, startBrowser } from "./browser";
import { openNote, run, statusOf, WITH_INCIDENT } from "./logins";

const PASSWORD = "correct horse battery";
let browser: Browser;
let clusters: EtcdCluster[] = [];
let monitor: Monitor;

const configuration = () => join(monitor.folder, "config.yaml");
const user = (words: string, password = PASSWORD) =>
  run(`etcd-monitor user ${words} --config=${configuration()}`, `${password}\n`);

beforeAll(async () => {
  const hash = run("etcd-monitor user hash", `${PASSWORD}\n`).split(/\s+/).at(-1);
  const users = Object.entries({ ann: "admin", vic: "viewer", tom: "oncall", dan: "admin" }).map(([name, role]) => ({
    name,
    password_hash: hash,
    roles: [role],
  }));
  const roles = [{ name: "oncall", clusters: ["prod-*"], actions: ["read", "alert"] }];
  clusters = await Promise.all(["prod-eu", "prod-us", "staging"].map((name) => EtcdCluster.start(name, 1)));
  monitor = await Monitor.start(clusters, { api: { auth: { enabled: true, users, roles } }, ...WITH_INCIDENT });
  browser = await startBrowser();
}, 90_000);

afterEach(() => Promise.all(browser.contexts().map((context) => context.close())));

afterAll(async () => {
  await browser?.close();
  await monitor?.stop();
  for (const cluster of clusters) await cluster.stop();
});

async function submit(page: Page, name: string, password = PASSWORD): Promise<void> {
  await page.getByLabel("Name").fill(name);
  await page.getByLabel("Password").fill(password);
  await page.getByRole("button", { name: "Log in" }).click();
}

async function logIn(name: string, path = "/ui/settings"): Promise<Page> {
  const { page } = await openTab(browser, monitor.url + path);
  await submit(page, name);
  await page.waitForURL(monitor.url + path);
  return page;
}

test("changes of users apply to their sessions, also if the monitor is stopped meanwhile", async () => {
  for (const name of ["changed", "removed"]) user(`add ${name} --role=admin`);
  const pages = [];
  for (const name of ["ann", "changed", "removed", "dan"]) {
    const page = await logIn(name);
    await page.goto(`${monitor.url}/health`);
    pages.push(page);
  }
  await monitor.program?.stop();
  user("passwd changed", "another horse battery");
  user("remove removed");
  const settings = JSON.parse(readFileSync(configuration(), "utf8"));
  settings.api.auth.users.at(-1).roles = ["viewer"];
  writeFileSync(configuration(), JSON.stringify(settings));
  await monitor.restart();
  expect(await Promise.all(pages.map((page) => statusOf(page, "/api/v1/config")))).toEqual([200, 401, 401, 403]);
}, 120_000);

test("a note stays while its user logs in again in another tab", async () => {
  const page = await logIn("ann");
  const note = await openNote(page, monitor.url);
  await note.fill("The disk was replaced");
  await page.context().clearCookies();
  await page.getByRole("heading", { name: "Your session has ended" }).waitFor();
  await saveScreenshot(page, "session-ended-password");
  expect(await accessibilityFaults(page)).toEqual([]);
  const opened = page.context().waitForEvent("page");
  await page.getByRole("link", { name: "Log in in a new tab" }).click();
  await submit(await opened, "ann");
  await note.press("Enter");
  await page.getByText("The disk was replaced").waitFor();
});

test("Back from the login page returns to the manual", async () => {
  const manual = `${monitor.url}/docs/guide/README.md`;
  const { page } = await openTab(browser, manual);
  await page.getByRole("link", { name: "etcd-monitor", exact: true }).first().click();
  await page.getByLabel("Password").waitFor();
  await page.goBack();
  await page.waitForURL(manual);
  // A page that is left without a gesture is skipped by the button, but not by a script.
  expect(await page.evaluate(() => history.length)).toBe(3);
});

test("a wrong password keeps the name and the page, and the logout page has no login form", async () => {
  const wanted = `${monitor.url}/ui/c/prod-eu/backups#deletions`;
  const { page } = await openTab(browser, wanted);
  await submit(page, 'ann"><b>', "wrong");
  await page.getByRole("alert").waitFor();
  expect(await page.getByLabel("Name").inputValue()).toBe('ann"><b>');
  await submit(page, "ann");
  await page.waitForURL(wanted);
  await page.getByRole("link", { name: "ann", exact: true }).click();
  await page.getByText("Logged in as ann").waitFor();
  await saveScreenshot(page, "account");
  expect(await page.getByLabel("Password").count()).toBe(0);
  expect(await accessibilityFaults(page)).toEqual([]);
});

test("a role for some clusters can silence them from the list of all clusters", async () => {
  const page = await logIn("tom");
  await page.getByText("read, alert on prod-eu, prod-us").waitFor();
  await page.goto(`${monitor.url}/ui/alerts`);
  await page.getByRole("button", { name: "New silence" }).click();
  expect(await page.getByText("Read-only.").count()).toBe(0);
  await page.getByLabel("Reason").fill("planned upgrade");
  await page.getByRole("form").getByRole("combobox", { name: "Rule" }).selectOption("HighLatency");
  await saveScreenshot(page, "some-clusters");
  await page.getByRole("button", { name: /^Silence for/ }).click();
  await page.getByRole("cell", { name: "planned upgrade" }).waitFor();
});

test("a viewer does not see which prefixes are written", async () => {
  const admin = await logIn("ann", "/ui/c/prod-eu/keys");
  let number = 0;
  const isSampled = async () => {
    const body = JSON.stringify({ key: btoa(`/customers/alice@example.com/${number++}`), value: "" });
    await fetch(`${clusters[0]?.members[0]?.client}/v3/kv/put`, { method: "POST", body });
    const writes = await admin.request.get(`${monitor.url}/api/v1/writes?cluster=prod-eu`);
    return (await writes.text()).includes("/customers/");
  };
  await waitFor(isSampled, "a sample of the writes", 60);
  const page = await logIn("vic", "/ui/c/prod-eu/keys");
  await page.getByText("Your roles do not include the permission “keys”.").waitFor();
  expect(await statusOf(page, "/api/v1/writes?cluster=prod-eu")).toBe(403);
  expect(await page.locator("main").innerText()).not.toMatch(/customers|Writes by/);
}, 120_000);
