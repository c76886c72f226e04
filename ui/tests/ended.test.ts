// etcd's alarm for a full database is raised and cleared: what has ended is quiet and in the past tense.
import type { Page } from "playwright-core";
import { afterAll, beforeAll, expect, test } from "vitest";
import { waitFor } from "../dev/cluster.mjs";
import type { Alerts } from "../src/data/types";
import { accessibilityFaults, saveScreenshot } from "./browser";
import { startWorld, type World } from "./world";

let world: World;

beforeAll(async () => {
  world = await startWorld();
}, 60_000);
afterAll(() => world?.stop());

/** Raises or clears NOSPACE on every member, as a full database and its repair do. */
async function setAlarms(action: "ACTIVATE" | "DEACTIVATE"): Promise<void> {
  const post = async (path: string, body: object) =>
    (
      await fetch(`${world.cluster.members[0]?.client}/v3/${path}`, { method: "POST", body: JSON.stringify(body) })
    ).json();
  for (const { ID } of (await post("cluster/member/list", {})).members)
    await post("maintenance/alarm", { action, memberID: ID, alarm: "NOSPACE" });
}

const eventsOf = (page: Page, text: RegExp) => page.locator(".tape li", { hasText: text }).count();

test("a full database is one event, and after its end nothing looks like a present problem", async () => {
  const { page, errors } = await world.open("/ui/c/prod-eu");
  await page.getByRole("heading", { name: "Healthy." }).waitFor();
  await setAlarms("ACTIVATE");
  const alarms = async () => {
    const { alerts }: Alerts = await (await fetch(`${world.monitor.url}/api/v1/alerts`)).json();
    return alerts.filter(({ rule, state }) => rule === "AlarmNospace" && state === "firing");
  };
  await waitFor(async () => (await alarms()).length === 3, "each member has an alert");
  await page.getByRole("heading", { name: "The database is full." }).waitFor();
  await page.locator(".facts", { hasText: "of quota" }).waitFor();
  expect(await page.locator(".facts").innerText(), "a cluster without TLS").not.toContain("Certificates");
  await expect.poll(() => eventsOf(page, /is full/), { timeout: 10_000 }).toBe(1);

  await setAlarms("DEACTIVATE");
  await page.getByText(/^Ended at \d\d:\d\d: The database was full/).waitFor();
  await page.getByRole("heading", { name: "Healthy." }).waitFor();
  await expect.poll(() => page.locator(".members .muted", { hasText: "was full" }).count()).toBe(3);
  expect(await alarms(), "they only wait to resolve").toHaveLength(3);
  expect((await world.api("clusters")).clusters[0].open_incidents).toEqual({ count: 0, worst: null });
  expect(
    await page.locator(":is(.bar, .headline, .members) :is(.crit, .warn):not(.above), [class^=tint]").count(),
  ).toBe(0);
  expect(await page.getByRole("button", { name: "Acknowledge" }).count()).toBe(0);
  await expect.poll(() => eventsOf(page, /was cleared/), { timeout: 10_000 }).toBe(1);
  await expect.poll(() => eventsOf(page, /is full/), { timeout: 10_000 }).toBe(0);
  expect(await page.locator(".tape li.second", { hasText: "The database was full" }).count()).toBe(1);
  await saveScreenshot(page, "ended");
  expect(await accessibilityFaults(page)).toEqual([]);

  await page.getByRole("link", { name: "Alerts", exact: true }).click();
  await page.getByRole("button", { name: /^3 alerts/ }).click();
  await page.getByRole("heading", { name: "Ended" }).waitFor();
  await expect.poll(() => page.locator("main").innerText()).not.toMatch(/is full|refuses all writes/);
  await page.getByRole("link", { name: "AlarmNospace" }).first().click();
  await page.getByRole("heading", { name: /The database was full\. Ended at/ }).waitFor();
  expect(await page.getByRole("heading", { name: "Next step" }).count()).toBe(0);
  await page.getByRole("link", { name: "Incidents" }).click();
  await page.getByRole("link", { name: "The database was full." }).click();
  await page.getByRole("heading", { name: "Resolution" }).waitFor();
  expect(await page.getByRole("button", { name: "Acknowledge" }).count()).toBe(0);

  await page.setViewportSize({ width: 390, height: 900 });
  for (const tab of ["History", "Rules"]) {
    await page.getByRole("link", { name: "Alerts", exact: true }).click();
    await page.getByRole("button", { name: tab }).click();
    const table = page.locator(`table.${tab.toLowerCase()}`, { hasText: "AlarmNospace" });
    expect(await table.evaluate((each) => each.scrollWidth - each.clientWidth), `${tab} on a phone`).toBe(0);
    await saveScreenshot(page, `alerts-${tab.toLowerCase()}-390`);
  }
  expect(errors()).toEqual([]);
}, 120_000);
