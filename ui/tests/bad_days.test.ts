// A monitor that is slow, fails, has another time or knows nothing, and names that look like code.
import type { Server } from "node:http";
import type { AddressInfo } from "node:net";
import type { Browser } from "playwright-core";
import { afterAll, afterEach, beforeAll, expect, test } from "vitest";
import { serve } from "../dev/server.mjs";
import { expectNoSidewaysScrolling, openTab, startBrowser } from "./browser";
import { faults, fleet, HOSTILE, serveFake } from "./fake_api.mjs";
import { incidentId } from "./fake_incidents.mjs";
import { expectNothingClaimed, KINDS } from "./unknown";

const HOUR = 3_600_000;
const NO_FAULTS = { ...faults };
let browser: Browser;
let servers: Server[];
let url: string;

const addressOf = (server: Server) => `http://127.0.0.1:${(server.address() as AddressInfo).port}`;

beforeAll(async () => {
  const api: Server = await serveFake(fleet(20));
  const page: Server = await serve(addressOf(api));
  servers = [api, page];
  url = addressOf(page);
  browser = await startBrowser();
});
afterEach(() => Object.assign(faults, NO_FAULTS));
afterAll(async () => {
  await browser.close();
  for (const server of servers) {
    server.closeAllConnections();
    server.close();
  }
});

const DOWN = { name: "One more failure stops the cluster. Applications work. infra3 has been down since" };

test("answers that take 2.5 s are no fault", async () => {
  const { page } = await openTab(browser, `${url}/ui/c/prod-eu`);
  await page.getByRole("heading", DOWN).waitFor();
  faults.delay = 2500;
  for (let second = 0; second < 12; second += 1) {
    await page.waitForTimeout(1000);
    expect(await page.getByText("Status unknown.").count()).toBe(0);
  }
  await page.context().close();
});

test("a monitor that takes 7 s for an answer is out of date until it is faster", async () => {
  const { page } = await openTab(browser, `${url}/ui/c/prod-eu`);
  await page.getByRole("heading", DOWN).waitFor();
  faults.delay = 7000;
  await page.getByText("etcd-monitor has been responding slowly").waitFor({ timeout: 20_000 });
  for (let second = 0; second < 10; second += 1) {
    await page.waitForTimeout(1000);
    expect(await page.getByRole("heading", { name: "Status unknown." }).count()).toBe(1);
  }
  faults.delay = 0;
  await page.getByRole("heading", DOWN).waitFor({ timeout: 20_000 });
  await page.context().close();
});

test("errors are shown with their reason, and the page recovers by itself", async () => {
  const { page } = await openTab(browser, `${url}/ui/c/prod-eu`);
  await page.getByRole("heading", DOWN).waitFor();
  faults.status = 503;
  await page.getByText("etcd-monitor has been returning errors").waitFor({ timeout: 10_000 });
  await page.getByText("the disk is full").first().waitFor();
  faults.status = 0;
  await page.getByRole("heading", DOWN).waitFor({ timeout: 20_000 });
  await page.context().close();
});

test("without metrics the rest of the page lives", async () => {
  Object.assign(faults, { status: 503, path: "/api/v1/metrics" });
  const { page } = await openTab(browser, `${url}/ui/c/prod-eu`);
  await page.getByRole("heading", DOWN).waitFor();
  await page.getByText("connection refused, 17 min").waitFor();
  await page.waitForTimeout(6000);
  expect(await page.getByText("Status unknown.").count()).toBe(0);
  await page.context().close();
});

test("a history that is not kept is not requested", async () => {
  const { page, errors } = await openTab(browser, `${url}/ui/settings`);
  await page.route("**/api/v1/history", (route) => route.fulfill({ json: { kept: false } }));
  const requests: string[] = [];
  page.on("request", (request) => requests.push(request.url()));
  for (const path of ["", "/metrics", "/members/infra1"]) {
    await page.goto(`${url}/ui/c/prod-eu${path}`);
    // From the present values on.
    await page.locator(".plot:not([d=''])").first().waitFor({ state: "attached" });
  }
  expect(requests.filter((each) => each.includes("/metrics/history"))).toEqual([]);
  expect(errors()).toEqual([]);
  await page.context().close();
});

test.each([-3 * HOUR, 26 * HOUR])("a clock that differs by %i ms changes no age", async (skew) => {
  faults.skew = skew;
  const { page, errors } = await openTab(browser, `${url}/ui/c/prod-eu`);
  await page.getByRole("heading", DOWN).waitFor();
  const live = await page.locator(".live").getAttribute("title");
  const shown = Date.parse((live ?? "").replace(" UTC", "Z").replace(" ", "T"));
  expect(Math.abs(shown - (Date.now() + skew))).toBeLessThan(5000);
  expect(errors()).toEqual([]);
  await page.context().close();
});

const PAGES = [
  "",
  "/members/infra1",
  "/metrics",
  "/alerts",
  "/events",
  "/keys",
  "/benchmark",
  "/backups",
  "/repairs",
  "/maintenance",
];

test("null is a dash on every screen", async () => {
  const { page, errors } = await openTab(browser, `${url}/ui/`);
  const alert = await page.evaluate(async () => {
    const answer = await fetch("/api/v1/alerts?cluster=prod-eu");
    return (await answer.json()).alerts[0].id;
  });
  faults.nulls = true;
  const paths = [
    "/ui/",
    "/ui/incidents",
    `/ui/incidents/${incidentId("ledger")}`,
    "/ui/alerts",
    `/ui/alerts/${alert}`,
    "/ui/settings",
    "/ui/audit",
    ...PAGES.map((each) => `/ui/c/prod-eu${each}`),
  ];
  for (const path of paths) {
    await page.goto(url + path);
    await page.locator("main h1").first().waitFor({ state: "attached" });
    await page.waitForTimeout(500);
    const text = await page.locator("body").innerText();
    expect(text, path).not.toMatch(/\bNaN\b|undefined|\bnull\b|Invalid Date|\[object|This page failed/);
    expect(errors(), path).toEqual([]);
  }
  await page.context().close();
}, 240_000);

test.each(KINDS)("with a %s monitor, no screen says that all is well", async (kind) => {
  const { page } = await openTab(browser, `${url}/ui/settings`);
  const tabs = ["history", "rules", "silences", "channels"].map((tab) => `/alerts?tab=${tab}`);
  const pages = ["", "/alerts", ...tabs, "/events", "/keys", "/benchmark", "/backups", "/repairs", "/maintenance"];
  const others = ["/ui/alerts", "/ui/incidents", `/ui/incidents/${incidentId("ledger")}`];
  await expectNothingClaimed(page, kind, [...pages.map((each) => `/ui/c/edge-011${each}`), ...others]);
  await page.context().close();
});

test("deletions have their commands, and names only with the right to read keys", async () => {
  const { page } = await openTab(browser, `${url}/ui/c/prod-eu/backups`);
  await page.getByRole("button", { name: "Show all 4 deletions" }).click();
  await page.getByText("undelete namespace/ci-3 --deletion=48209997").waitFor();
  const text = "A namespace was deleted from prod-eu.";
  const event = { id: "1", type: "keys_deleted", at: new Date().toISOString(), severity: "info", text, detail: null };
  await page.route(/type=keys_deleted/, (route) => route.fulfill({ json: { events: [event] } }));
  await page.route("**/auth/me", async (route) => {
    const me = await (await route.fetch()).json();
    await route.fulfill({ json: { ...me, authentication: true, may: ["read"], clusters: [] } });
  });
  await page.reload();
  await page.getByText(text).waitFor();
  expect(await page.getByText("namespace/").count()).toBe(0);
  await page.context().close();
});

test("a list that cannot be read again says that it is old", async () => {
  const { page } = await openTab(browser, `${url}/ui/c/edge-011/alerts`);
  await page.getByText("No alerts are firing.").waitFor();
  Object.assign(faults, { status: 503, path: "/api/v1/alerts" });
  await page.getByText("This data is stale. The latest values could not be loaded: the disk is full").waitFor();
  await page.getByRole("link", { name: "Overview" }).click();
  await page.getByRole("heading", { name: "Status unknown. The alerts could not be loaded." }).waitFor();
  await page.context().close();
});

test.each(HOSTILE)("the name %j is only text", async (name) => {
  const { page, errors } = await openTab(browser, `${url}/ui/`);
  await page.getByRole("link", { name, exact: true }).click();
  await page.getByRole("heading", DOWN).waitFor();
  for (const width of [1440, 360]) {
    await page.setViewportSize({ width, height: 800 });
    await expectNoSidewaysScrolling(page);
  }
  await page.reload();
  await page.getByRole("heading", DOWN).waitFor();
  expect(await page.locator("img").count()).toBe(0);
  expect(errors()).toEqual([]);
  await page.context().close();
});
