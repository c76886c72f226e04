// An outage in many tabs of one browser, which share six connections to the monitor.
import type { Page } from "playwright-core";
import { afterAll, beforeAll, expect, test } from "vitest";
import { saveScreenshot } from "./browser";
import { startWorld, type World } from "./world";

const PATIENT = { timeout: 30_000 };
let world: World;

beforeAll(async () => {
  world = await startWorld();
}, 60_000);
afterAll(() => world?.stop());

test("seven visible tabs all show an incident and its silence", async () => {
  const { page: overview, errors } = await world.open("/ui/c/prod-eu");
  const open = async (path: string) => {
    const page = await overview.context().newPage();
    await page.goto(new URL(path, overview.url()).href);
    await page.getByText("Live", { exact: true }).waitFor();
    return page;
  };
  const list = await open("/ui/c/prod-eu/incidents");
  const alerts = await open("/ui/alerts");
  const tabs: Page[] = [overview, list, alerts];
  while (tabs.length < 7) tabs.push(await open("/ui/c/prod-eu/repairs"));
  await overview.getByRole("heading", { name: "Healthy." }).waitFor();

  await world.cluster.kill(2);
  await alerts.getByRole("button", { name: /^\d+ alerts?/ }).waitFor(PATIENT);
  for (const tab of tabs) await tab.getByTitle("1 open incident").waitFor(PATIENT);

  await world.api("silences", { matchers: ["cluster=prod-eu"], for: "1h", created_by: "ann" });
  const [{ id }] = (await world.api("incidents?state=open&severity=warning")).incidents;
  const incident = await open(`/ui/incidents/${id}`);
  for (const [name, tab] of Object.entries({ incident, overview, list, alerts })) {
    await tab.getByText("Silenced by ann until").waitFor(PATIENT);
    expect(await tab.getByRole("button", { name: "Silence", exact: true }).count(), name).toBe(0);
    await saveScreenshot(tab, `silenced-${name}`);
  }
  await overview.getByRole("link", { name: "1 silence" }).waitFor();
  expect(errors()).toEqual([]);
}, 180_000);
