// What every change must keep: all screens of a real monitor without a fault, none that looks well before its data is
// known, and a dead member that is seen at once.

import type { Page } from "playwright-core";
import { afterAll, beforeAll, expect, test } from "vitest";
import { accessibilityFaults, saveScreenshot } from "./browser";
import { expectNothingClaimed, KINDS } from "./unknown";
import { startWorld, type World } from "./world";

let world: World;

beforeAll(async () => {
  world = await startWorld();
}, 60_000);
afterAll(() => world?.stop());

const SCREENS = [
  ["overview", "/ui/c/prod-eu", "Healthy. Tolerates the loss of 1 member."],
  ["member", "/ui/c/prod-eu/members/infra1", "Linearizable read"],
  ["metrics", "/ui/c/prod-eu/metrics", "latest values"],
  ["incidents", "/ui/c/prod-eu/incidents?state=affected", "No matching incidents."],
  ["alerts", "/ui/c/prod-eu/alerts", "No alerts sent to webhook since the monitor started."],
  ["rules", "/ui/c/prod-eu/alerts?tab=rules", "QuorumLost"],
  ["channels", "/ui/c/prod-eu/alerts?tab=channels", "Send a test"],
  ["events", "/ui/c/prod-eu/events", "Important"],
  ["keys", "/ui/c/prod-eu/keys", "Writes over time"],
  ["benchmark", "/ui/c/prod-eu/benchmark", "Run a benchmark"],
  ["backups", "/ui/c/prod-eu/backups", "No usable backup is known."],
  ["repairs", "/ui/c/prod-eu/repairs", "Repairs are off."],
  ["maintenance", "/ui/c/prod-eu/maintenance", "Safe to start now."],
  ["audit", "/ui/audit", "Client address"],
  ["settings", "/ui/settings", "This monitor"],
] as const;

test.each(KINDS)("with a %s monitor, no screen says that all is well", async (kind) => {
  const { page } = await world.open("/ui/settings");
  await expectNothingClaimed(page, kind, ["/ui/c/prod-eu", "/ui/incidents", "/ui/c/prod-eu/alerts"]);
  await page.context().close();
});

async function press(page: Page, ...keys: string[]): Promise<void> {
  for (const key of keys) await page.keyboard.press(key);
}

/** With the keyboard alone: finds the incident, acknowledges it and writes a note. */
async function workOnIncident(page: Page): Promise<void> {
  await press(page, "g", "i");
  await page.getByRole("link", { name: "One more failure stops the cluster." }).waitFor();
  await press(page, "j", "Enter");
  await page.getByRole("heading", { name: "Timeline" }).waitFor();
  await press(page, "a");
  await page.keyboard.type("ann");
  await press(page, "Tab");
  await page.keyboard.type("starting it again");
  await press(page, "Enter");
  await page.getByText("ann is working on it: “starting it again”").waitFor();
  await press(page, "n");
  await page.keyboard.type("its host restarts");
  await press(page, "Enter");
  await page.getByText("ann: “its host restarts”").waitFor();
  await saveScreenshot(page, "incident");
  expect(await accessibilityFaults(page), "incident").toEqual([]);
}

test("no screen has a fault, and a dead member is seen within 3 s", async () => {
  // A browser at / is sent to the dashboard, and with one cluster to its overview.
  const { page, errors } = await world.open("/");
  await page.waitForURL("**/ui/c/prod-eu");
  for (const [name, path, text] of SCREENS) {
    await page.evaluate((to) => {
      history.pushState(null, "", to);
      dispatchEvent(new PopStateEvent("popstate"));
    }, path);
    await page.getByText(text).first().waitFor();
    await saveScreenshot(page, name);
    expect(await accessibilityFaults(page), name).toEqual([]);
    expect(errors(), name).toEqual([]);
  }

  const paths = await page.evaluate(() => performance.getEntriesByType("resource").map(({ name }) => name));
  expect(
    paths.filter((path) => path.includes("/docs/")),
    "only the manual requests its pages",
  ).toEqual([]);

  await page.getByRole("link", { name: "Overview" }).click();
  await page.getByRole("heading", { name: "Healthy." }).waitFor();
  await world.cluster.kill(2);
  const killed = Date.now();
  await page.getByRole("heading", { name: "One more failure stops the cluster." }).waitFor();
  expect(Date.now() - killed).toBeLessThan(3000);
  await workOnIncident(page);
  await press(page, "g", "o");
  await page.getByText("ann is working on it").waitFor();
  await saveScreenshot(page, "member-down");
  expect(errors()).toEqual([]);
}, 240_000);
