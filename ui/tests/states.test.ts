// States that real clusters take long to reach, from a server that only answers so.
import type { Server } from "node:http";
import type { AddressInfo } from "node:net";
import type { Browser } from "playwright-core";
import { afterAll, beforeAll, expect, test } from "vitest";
import { serve } from "../dev/server.mjs";
import { accessibilityFaults, expectNoSidewaysScrolling, openTab, saveScreenshot, startBrowser } from "./browser";
import { alerts, cluster, fleet, serveFake } from "./fake_api.mjs";
import { endedId, incidentId } from "./fake_incidents.mjs";

let browser: Browser;
let servers: Server[];
let url: string;

const addressOf = (server: Server) => `http://127.0.0.1:${(server.address() as AddressInfo).port}`;

beforeAll(async () => {
  const api: Server = await serveFake(fleet());
  const page: Server = await serve(addressOf(api));
  servers = [api, page];
  url = addressOf(page);
  browser = await startBrowser();
});

afterAll(async () => {
  await browser.close();
  for (const server of servers) {
    server.closeAllConnections();
    server.close();
  }
});

const DOWN = cluster("prod-eu", "down");
const LOST = cluster("ledger", "lost");
const SCREENS = [
  ["clusters", "/ui/", "with warnings"],
  ["healthy", "/ui/c/edge-010", "Tolerates the loss of 2 members."],
  ["notice", "/ui/c/vault-09", "A certificate is valid only until"],
  ["member-down", "/ui/c/prod-eu", "One more failure stops the cluster."],
  ["partition", "/ui/c/payments", "The network is partitioned."],
  ["quorum-lost", "/ui/c/ledger", "Quorum is lost."],
  ["unknown", "/ui/c/ship-14", "Status unknown."],
  ["all-alerts", "/ui/alerts", "MonitorIsolated"],
  ["one-alert", `/ui/alerts/${alerts(DOWN)[0]?.id}`, "What to do"],
  ["incident", `/ui/incidents/${incidentId("ledger")}`, "The host needs 10 min more."],
  ["incident-ended", `/ui/incidents/${endedId(alerts(LOST)[0]?.id ?? "")}`, "Resolution"],
  ["incidents", "/ui/incidents", "Quorum was lost."],
  ["one-member", "/ui/c/prod-eu/members/infra1", "Linearizable read"],
  ["all-metrics", "/ui/c/prod-eu/metrics?from=6h", "latest values"],
  ["one-chart", "/ui/c/prod-eu/metrics?chart=latency&by=member", "Maximum"],
  ["compared-metrics", "/ui/c/prod-eu/metrics?from=6h&vs=24h", "Choose A and B"],
  ["all-events", "/ui/c/prod-eu/events", "infra3 is unreachable"],
  ["prefixes", "/ui/c/prod-eu/keys", "/registry/events/ holds 49 %"],
  ["backups", "/ui/c/prod-eu/backups", "A restore would lose the last 3 h of writes."],
  ["backups-not-verified", "/ui/c/ledger/backups", "The newest backup is not verified."],
  ["repairs", "/ui/c/edge-010/repairs", "Defragmentation is waiting for your approval."],
  ["maintenance-choose", "/ui/c/edge-011/maintenance", "Safe to start now."],
  ["maintenance-safe", "/ui/c/edge-013/maintenance", "Safe to restart infra4."],
  ["maintenance-waits", "/ui/c/edge-014/maintenance", "Do not stop any other member."],
  ["maintenance-ended", "/ui/maintenance/edge-015", "3.6.12 → 3.6.13"],
  ["all-maintenance", "/ui/maintenance", "Planned work on clusters."],
  ["explained", "/ui/c/prod-eu/events?before=2026-12-20T03:12:04Z", "Most likely cause: the disk of infra3 is slow"],
  ["benchmarks", "/ui/c/prod-eu/benchmark?against=3", "Compared with run 3"],
  ["above-limit", "/ui/c/edge-012", "exceeded: warning threshold 2 ms"],
  ["audit", "/ui/audit", "refused: wrong password"],
  ["monitor", "/ui/settings", "This monitor"],
] as const;

test.each(SCREENS)("%s is right in light, dark and on a phone", async (name, path, text) => {
  const { page, errors } = await openTab(browser, url + path);
  await page.getByText(text).first().waitFor();
  const looks = [
    ["light", "light", 1440],
    ["dark", "dark", 1440],
    ["phone", "light", 360],
  ] as const;
  for (const [look, colorScheme, width] of looks) {
    await page.emulateMedia({ colorScheme });
    await page.setViewportSize({ width, height: 900 });
    await saveScreenshot(page, `${name}-${look}`);
    await expectNoSidewaysScrolling(page);
    expect(await accessibilityFaults(page), look).toEqual([]);
  }
  // The narrowest phone, and a window of 1440 pixels at 200 % zoom.
  for (const width of [320, 720]) {
    await page.setViewportSize({ width, height: 900 });
    await expectNoSidewaysScrolling(page);
    expect((await page.getByRole("navigation", { name: "Pages" }).boundingBox())?.height, "one row").toBeLessThan(50);
  }
  expect(errors()).toEqual([]);
  await page.context().close();
});

test("an incident that has ended fits on one page of paper", async () => {
  const { page } = await openTab(browser, `${url}/ui/incidents/${endedId(alerts(LOST)[0]?.id ?? "")}`);
  await page.getByText("Resolution").waitFor();
  const paper = await page.pdf({ preferCSSPageSize: true });
  expect(paper.toString("latin1").match(/\/Type\s*\/Page\b/g)).toHaveLength(1);
  await page.context().close();
});

test("the timeline has the facts with their ends, and no events of other incidents", async () => {
  const { page } = await openTab(browser, `${url}/ui/incidents/${incidentId("ledger")}`);
  await page.locator(".timeline li", { hasText: "infra2 refuses connections. (ongoing)" }).waitFor();
  expect(await page.getByText("Writes are back to normal.").count()).toBe(0);
  await page.context().close();
});

test("the time of an event shows what happened before it", async () => {
  const { page, errors } = await openTab(browser, `${url}/ui/alerts/${alerts(DOWN)[0]?.id}`);
  await page.getByRole("button", { name: "What happened before?" }).click();
  await page.getByText("Most likely cause: the disk").waitFor();
  await page.getByRole("link", { name: "Events" }).click();
  const now = page.getByRole("button", { name: "What happened before?" });
  await now.click();
  await page.getByText("Most likely cause: the disk").waitFor();
  await now.click();
  await page.getByRole("link", { name: "what happened before?" }).first().click();
  await page.getByText("Most likely cause: the disk").waitFor();
  await page.getByRole("link", { name: "Charts" }).click();
  await page.getByText("unusual: infra1").waitFor();
  expect(errors()).toEqual([]);
  await page.context().close();
});

test("a range is marked, compared with any other one, and linked", async () => {
  const { page, errors } = await openTab(browser, `${url}/ui/c/prod-eu/metrics`);
  const drag = async (from: number, to: number, y: number) => {
    await page.mouse.move(from, y);
    await page.mouse.down();
    await page.mouse.move(to, y, { steps: 4 });
    await page.mouse.up();
  };
  await page.getByText("latest values").waitFor();
  await page.getByText("Requires node_exporter").waitFor();
  await page.keyboard.down("Shift");
  await drag(300, 500, 300);
  await page.keyboard.up("Shift");
  await saveScreenshot(page, "marked-range");
  expect(await accessibilityFaults(page)).toEqual([]);
  await page.getByRole("button", { name: "Set as A" }).click();
  await page.getByRole("button", { name: "Day before" }).waitFor();
  const before = page.url();
  const other = await page.locator(".chosen.b").boundingBox();
  if (!other) throw new Error("there is no second range");
  await drag(other.x + other.width / 2, other.x + 200, other.y + 20);
  await expect.poll(() => page.url()).not.toBe(before);
  const [from, to, vs] = ["from", "to", "vs"].map((name) => new URL(page.url()).searchParams.get(name));
  expect([from, to, vs].every((time) => Date.parse(time ?? "") < Date.now())).toBe(true);
  await page.reload();
  await page.getByText("Choose A and B").waitFor();
  await page.goBack();
  await page.goBack();
  await expect.poll(() => new URL(page.url()).search).toBe("");
  expect(errors()).toEqual([]);
  await page.context().close();
});

test("lines of a log are explained", async () => {
  const { page, errors } = await openTab(browser, `${url}/ui/c/prod-eu/events`);
  await page.getByRole("button", { name: "Explain a log" }).click();
  await page.getByLabel("etcd log lines").fill("mvcc: database space exceeded");
  await page.getByRole("button", { name: "Explain", exact: true }).click();
  await page.getByText("led to: Requests are slow.").waitFor();
  await page.getByRole("row", { name: "10.0.0.7 Range /registry/pods/* 12" }).waitFor();
  for (const text of ["failed to update storage version", "2 more findings (1 critical", "1 line has no year"])
    await page.getByText(text).waitFor();
  await saveScreenshot(page, "log-lines");
  await expectNoSidewaysScrolling(page);
  expect(await accessibilityFaults(page)).toEqual([]);
  expect(errors()).toEqual([]);
  await page.context().close();
});

test("the leader is moved off a member before its restart", async () => {
  const { page, errors } = await openTab(browser, `${url}/ui/c/edge-010/repairs`);
  await page.getByText("Rejected by bob: “a backup runs until 04:00”").waitFor();
  await page.getByRole("button", { name: "Move the leader off infra2" }).click();
  await saveScreenshot(page, "move-leader");
  expect(await accessibilityFaults(page)).toEqual([]);
  await page.getByRole("button", { name: "Move the leader", exact: true }).click();
  await page.getByText(/^Leadership was moved off infra2 at \d/).waitFor();
  const check = page.getByRole("link", { name: "Check whether a restart is safe" });
  expect(await check.getAttribute("href")).toBe("/ui/c/edge-010/maintenance");
  await page.getByRole("cell", { name: /Requested by an operator/ }).waitFor();
  expect(errors()).toEqual([]);
  await page.context().close();
});

test("without quorum, attempted writes are not shown as a rate", async () => {
  const { page } = await openTab(browser, `${url}/ui/c/ledger`);
  await page.getByRole("button", { name: "Writes are failing" }).waitFor();
  expect(await page.getByText(/\d writes\/s/).count()).toBe(0);
  await page.getByRole("link", { name: "All metrics" }).click();
  await page.locator(".panel-legend").getByText("failing").first().waitFor();
  const groups = await page.locator(".panel-area > h2").allInnerTexts();
  expect(groups.map((text) => text.split(" ")[0])).toEqual(["Health", "Disk", "Resources", "Clients"]);
  await page.context().close();
});

test.each(["", "/metrics", "/members/infra1"])("no chart label is overlapped in prod-eu%s", async (path) => {
  const { page } = await openTab(browser, `${url}/ui/c/prod-eu${path}`);
  await page.locator(".tick", { hasText: "GB" }).first().waitFor();
  await page.locator(".labels text").first().waitFor();
  const overlapped = await page.evaluate(() => {
    const others = [...document.querySelectorAll(".tick, .labels line")].map((each) => each.getBoundingClientRect());
    return [...document.querySelectorAll(".chart-name, .labels text")].flatMap((label) => {
      const { left, right, top, bottom } = label.getBoundingClientRect();
      const isHit = others.some((box) => box.left < right && box.right > left && box.top < bottom && box.bottom > top);
      return isHit ? [label.textContent] : [];
    });
  });
  expect(overlapped).toEqual([]);
  await page.context().close();
});

test("an unusual series is muted and unmuted", async () => {
  const { page, errors } = await openTab(browser, `${url}/ui/c/prod-eu/metrics`);
  await page.getByRole("button", { name: "Mute" }).click();
  await page.getByLabel("Duration").selectOption("1 day");
  await saveScreenshot(page, "mute");
  expect(await accessibilityFaults(page)).toEqual([]);
  await page.getByRole("dialog").getByRole("button", { name: "Mute" }).click();
  await page.getByRole("button", { name: "Unmute" }).click();
  await page.getByRole("dialog").getByRole("button", { name: "Unmute" }).click();
  await page.getByRole("button", { name: "Mute", exact: true }).waitFor();
  expect(errors()).toEqual([]);
  await page.context().close();
});

test("a list of alerts needs one request for each cluster", async () => {
  const { page } = await openTab(browser, `${url}/ui/c/prod-eu/alerts`);
  await page.getByText("PagerDuty, Slack").waitFor();
  const paths = await page.evaluate(() => performance.getEntriesByType("resource").map((each) => each.name));
  expect(paths.filter((path) => /\/api\/v1\/alerts\/(?!channels)/.test(path))).toEqual([]);
  await page.context().close();
});

test("another cluster is chosen from the bar", async () => {
  const { page } = await openTab(browser, `${url}/ui/c/prod-eu/metrics`, { viewport: { width: 360, height: 780 } });
  await page.getByRole("button", { name: "Choose a cluster" }).click();
  await page.getByLabel("Find a cluster").fill("ledg");
  await saveScreenshot(page, "choose-cluster");
  expect(await accessibilityFaults(page)).toEqual([]);
  await page.keyboard.press("Enter");
  await page.waitForURL("**/ui/c/ledger/metrics");
  await page.context().close();
});

test.each([
  ["200 clusters", "/ui/", "with warnings"],
  ["all their alerts", "/ui/alerts", "MonitorIsolated"],
  ["one cluster", "/ui/c/prod-eu", "One more failure stops the cluster."],
])("an update of %s takes less than 4 ms of scripting", async (_, path, text) => {
  const { page } = await openTab(browser, url + path);
  await page.getByText(text).first().waitFor();
  const session = await page.context().newCDPSession(page);
  await session.send("Performance.enable", { timeDomain: "threadTicks" });
  const scripting = async () => {
    const { metrics } = await session.send("Performance.getMetrics");
    return metrics.find((metric) => metric.name === "ScriptDuration")?.value ?? 0;
  };
  // Without the first answers.
  await page.waitForTimeout(8000);
  const updates: number[] = [];
  for (let time = 0; time < 3; time += 1) {
    const before = await scripting();
    await page.waitForTimeout(4000);
    // Two updates of the data, and four of the clock.
    updates.push((1000 * ((await scripting()) - before)) / 6);
  }
  console.log(`${updates.map((each) => each.toFixed(1)).join(", ")} ms`);
  // Other programs make it slower.
  expect(Math.min(...updates)).toBeLessThan(4);
  await page.context().close();
});
