// What the Overview says about its numbers, its history and the alerts that it leaves out.
import type { Server } from "node:http";
import type { AddressInfo } from "node:net";
import type { Browser, Page } from "playwright-core";
import { afterAll, beforeAll, expect, test } from "vitest";
import { serve } from "../dev/server.mjs";
import type { Alerts, CurrentMetrics, MetricHistory } from "../src/data/types";
import { alertOf } from "../src/judge/testing";
import { accessibilityFaults, openTab, startBrowser } from "./browser";
import { fleet, serveFake } from "./fake_api.mjs";

let browser: Browser;
let servers: Server[];
let url: string;
let page: Page;

const addressOf = (server: Server) => `http://127.0.0.1:${(server.address() as AddressInfo).port}`;

beforeAll(async () => {
  const api: Server = await serveFake(fleet(20));
  const dashboard: Server = await serve(addressOf(api));
  servers = [api, dashboard];
  url = addressOf(dashboard);
  browser = await startBrowser();
  ({ page } = await openTab(browser, `${url}/ui/settings`));
});

afterAll(async () => {
  await browser.close();
  for (const server of servers) {
    server.closeAllConnections();
    server.close();
  }
});

/** Opens a page while `change` edits the answers of one route of the API. */
async function open<T>(path: string, route: string, change: (answer: T) => void): Promise<void> {
  await page.unrouteAll({ behavior: "ignoreErrors" });
  await page.route(
    ({ pathname }) => pathname === `/api/v1/${route}`,
    async (request) => {
      const json = await (await request.fetch()).json();
      change(json);
      await request.fulfill({ json });
    },
  );
  await page.goto(`${url}/ui/c/${path}`);
}

test.each([
  [0.0938, "93.8", "p99", "p99, probe"],
  [null, "2.0", "median", "median / p99, probe"],
])("a read p99 of %s is shown everywhere as %s ms, %s", async (p99, number, quantile, label) => {
  await open<CurrentMetrics>("edge-010", "metrics/current", ({ totals, members }) => {
    for (const values of [totals, ...members.map((each) => each.metrics)]) values.probe_read_p99_seconds = p99;
  });
  await page.locator(".facts > div", { hasText: `${number} / 7.1 ms${label}, last 60 s` }).waitFor();
  await page.getByRole("button", { name: `${number} ms read ${quantile}, probe, last 60 s` }).waitFor();
  await page.locator("th", { hasText: `Read probe ${quantile}` }).waitFor();
  await page.getByRole("cell", { name: number, exact: true }).first().waitFor();
});

test("failed requests are shown with their method", async () => {
  await open<CurrentMetrics>("edge-010", "metrics/current", (metrics) => {
    Object.assign(metrics, { error_ratio: 0.219, failing_method: "Lock" });
    metrics.totals.error_ratio = 0.219;
  });
  await page
    .locator(".facts > div", { hasText: "Failed / rejected requests22 % / 0 %mostly Lock, last 30 s" })
    .waitFor();
  await page.getByRole("button", { name: /^22 %.* failed mostly Lock/ }).waitFor();
});

test("rejected requests are shown beside the failed ones, with their method and code", async () => {
  await open<CurrentMetrics>("edge-010", "metrics/current", (metrics) => {
    const rejected = [{ code: "InvalidArgument", method: "Authenticate", per_second: 4.2 }];
    Object.assign(metrics, { rejected_ratio: 0.21, rejected });
    metrics.totals.rejected_ratio = 0.21;
  });
  await page.locator(".facts > div", { hasText: "0 % / 21 %Authenticate: InvalidArgument, last 30 s" }).waitFor();
  await page.getByRole("button", { name: /^0 % failed 21 % rejected/ }).waitFor();
});

test("a share of too few rejected requests is not shown", async () => {
  await open<CurrentMetrics>("edge-010", "metrics/current", (metrics) => {
    Object.assign(metrics, { rejected_ratio: 0.38, rejections_matter: false });
    metrics.totals.rejected_ratio = 0.38;
  });
  await page.locator(".facts > div", { hasText: "Failed requests0 %" }).waitFor();
  expect(await page.locator("main").innerText()).not.toContain("rejected");
});

test("on a phone, each chart has two numbers or more on both axes", async () => {
  const usual = page.viewportSize();
  await page.setViewportSize({ width: 320, height: 800 });
  await open<CurrentMetrics>("prod-eu", "metrics/current", () => {});
  await page.locator(".tick", { hasText: "GB" }).first().waitFor();
  const axes = await page.locator(".strips > :is(.plots, .axis)").all();
  expect(axes).toHaveLength(6);
  for (const axis of axes) await expect.poll(() => axis.locator("g > text:visible").count()).toBeGreaterThan(1);
  if (usual) await page.setViewportSize(usual);
});

test.each([
  [{ type: "memory" }, /lost when etcd-monitor stops.*storage\.directory/],
  [{ kept: false }, /history is disabled.*storage\.history\.enabled/],
  [{ type: "sqlite" }, /^$/],
])("the note below the charts for the history %j", async (status, note) => {
  await open<object>("edge-010", "history", (answer) => Object.assign(answer, status));
  await page.locator(".plot:not([d=''])").first().waitFor({ state: "attached" });
  expect((await page.locator(".page-note").allInnerTexts()).join()).toMatch(note);
});

test("a hidden informational alert is counted, and its link shows it", async () => {
  const alert = alertOf({ cluster: "edge-010", severity: "info", rule: "FsyncSlow" });
  await open<Alerts>("edge-010", "alerts", ({ alerts }) => alerts.push(alert));
  await page.getByText("informational alert is firing.").waitFor();
  expect(await accessibilityFaults(page)).toEqual([]);
  await page.getByRole("link", { name: "1 informational alert" }).click();
  await page.getByRole("button", { name: "Hide informational alerts" }).waitFor();
});

test("only current values are marked as above a limit", async () => {
  await open<CurrentMetrics>("edge-012", "metrics/current", () => {});
  await page.locator(".strips .above").first().waitFor();
  await open<CurrentMetrics>(`edge-012?at=${new Date().toISOString()}`, "metrics/current", () => {});
  await page.getByRole("button", { name: /^[\d.]+.* ms fsync/ }).waitFor();
  await page.getByText("warning threshold 2 ms").first().waitFor({ state: "attached" });
  expect(await page.locator(".above").count()).toBe(0);
});

test.each([
  [6, "down", "lost"],
  [3, "up, but out of reach", "unreached"],
  [null, "not reached by the monitor", "unreached"],
])("in the past, a silent member with the state code %s is %s", async (code, text, line) => {
  await open<MetricHistory>(`prod-eu?at=${new Date().toISOString()}`, "metrics/history", ({ series }) => {
    for (const each of series.filter(({ metric }) => metric === "state_code")) {
      const points = each.points as unknown as [string, number][];
      const recorded = points.map(([at, old]) => [at, ...Array(4).fill(old === 6 ? code : old), 1]);
      Object.assign(each, { points: code === null ? [] : recorded });
    }
  });
  await page.getByRole("cell", { name: text, exact: true }).waitFor();
  await page.locator(`.tenure .${line}`).waitFor({ state: "attached" });
  expect(await page.locator(".tenure :is(.lost, .unreached)").count()).toBe(1);
});
