// What is entered in a form happens, once, and a form that is left open follows the cluster.
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { afterAll, beforeAll, expect, test } from "vitest";
import type { Alert } from "../src/data/types";
import { saveScreenshot } from "./browser";
import { startWorld, type World } from "./world";

const PHONE = { viewport: { width: 390, height: 700 } };
// It accepts requests, and never answers.
const hanging = createServer(() => {});
let world: World;

beforeAll(async () => {
  await new Promise<void>((resolve) => hanging.listen(0, "127.0.0.1", resolve));
  world = await startWorld({
    // The dashboard waits 10 s for other requests, and the channel's own timeout is 15 s.
    api: { limits: { request_timeout: "11500ms" } },
    alerts: {
      rules: [{ name: "QuorumAtRisk", for: "1s" }],
      webhook: { enabled: true, url: `http://127.0.0.1:${(hanging.address() as AddressInfo).port}/` },
    },
  });
}, 60_000);

afterAll(async () => {
  hanging.closeAllConnections();
  hanging.close();
  await world?.stop();
});

test("a test of a channel that hangs blames the channel, and is audited as failed", async () => {
  const { page, errors } = await world.open("/ui/c/prod-eu/alerts?tab=channels");
  await page.getByRole("button", { name: "Send a test" }).click();
  await page
    .getByRole("status")
    .getByText(/not delivered: .*time/)
    .waitFor();
  await saveScreenshot(page, "channel-hangs");
  await page.goto(new URL("/ui/audit", page.url()).href);
  await page.getByRole("row", { name: /a test message.*failed: not delivered to webhook/ }).waitFor();
  expect(errors()).toEqual([]);
  await page.context().close();
});

test("a double-click sends once, also if the answer comes between its clicks", async () => {
  const { page } = await world.open("/ui/c/prod-eu/alerts?tab=channels");
  let sent = 0;
  await page.route("**/alerts/test", (route) => route.fulfill({ json: { delivered: true, took_ms: ++sent } }));
  const button = page.getByRole("button", { name: "Send a test" });
  await button.click();
  await page.getByText(/^Test at \d\d:\d\d:\d\d: delivered in 1 ms/).waitFor();
  await button.hover();
  await page.mouse.down({ clickCount: 2 });
  await page.mouse.up({ clickCount: 2 });
  await button.click();
  await page.getByText(/delivered in [23] ms/).waitFor();
  expect(sent).toBe(2);
  await page.context().close();
});

test("a silence has the typed duration, and is created once", async () => {
  const { page, errors } = await world.open("/ui/c/prod-eu/alerts");
  await page.getByRole("button", { name: "New silence" }).click();
  await page.getByLabel("Rule", { exact: true }).selectOption("FsyncSlow");
  await page.getByLabel("Reason").fill("new disks");
  await page.getByLabel("Your name").fill("ann");
  await page.getByRole("button", { name: "30 min", exact: true }).click();
  await page.getByRole("button", { name: "Silence for 30 min" }).waitFor();
  const duration = page.getByLabel("Duration", { exact: true });
  await duration.fill("soon");
  await page.getByText("Enter a duration with its unit").waitFor();
  await duration.fill("1h15m");
  await saveScreenshot(page, "silence-duration");
  await page.getByRole("form", { name: "Silence" }).evaluate((form: HTMLFormElement) => {
    form.requestSubmit();
    form.requestSubmit();
  });
  await page.getByRole("cell", { name: "new disks" }).waitFor();
  const { silences } = await world.api("silences");
  expect(silences).toHaveLength(1);
  expect(Date.parse(silences[0].ends_at) - Date.parse(silences[0].starts_at)).toBe(75 * 60_000);
  expect(errors()).toEqual([]);
  await page.context().close();
});

test("“Run again” keeps all settings", async () => {
  const settings = { ops: "20", key_space: "20", value_size: "100" };
  const { id } = await world.api("performance/benchmark", { type: "range", ...settings });
  const { page, errors } = await world.open(`/ui/c/prod-eu/benchmark/${id}`);
  await page.getByRole("heading", { name: "operations per second" }).waitFor();
  await page.getByRole("button", { name: "Run again" }).click();
  await saveScreenshot(page, "run-again");
  await page.getByRole("button", { name: "Start", exact: true }).dblclick();
  await page.waitForURL(`**/benchmark/${Number(id) + 1}`);
  await page.getByRole("heading", { name: "operations per second" }).waitFor();
  const { benchmarks } = await world.api("performance/benchmark");
  expect(benchmarks.map((run: { type: string; settings: object }) => [run.type, run.settings])).toEqual([
    ["range", settings],
    ["range", settings],
  ]);
  expect(errors()).toEqual([]);
  await page.context().close();
});

test("a maintenance for later waits for its time, and leaves room for another one", async () => {
  const { page, errors } = await world.open("/ui/c/prod-eu/maintenance");
  await page.getByLabel("Your name").fill("ann");
  await page.getByRole("button", { name: "At …" }).click();
  await page.getByText("Safety is checked when it starts.").waitFor();
  await page.getByRole("button", { name: "Schedule maintenance" }).click();
  const scheduled = page.getByRole("link", { name: "Maintenance starts at" });
  await scheduled.waitFor();
  await page.getByRole("button", { name: "30 min", exact: true }).click();
  await page.getByText("Safe to start now.").waitFor();
  await saveScreenshot(page, "maintenance-scheduled");
  await page.getByRole("button", { name: "Start maintenance" }).click();
  await page.getByRole("heading", { name: "Safe to restart" }).waitFor();

  // A script may end its maintenance twice.
  const command = (name: string) => world.command("maintenance", name);
  expect(command("status")).toContain("Safe to restart");
  expect(command("end")).toContain("Maintenance has ended.");
  command("end");
  expect(command("status")).toMatch(/^Maintenance starts at/);

  await scheduled.click();
  const cancel = page.getByRole("button", { name: "Cancel the maintenance" });
  await cancel.waitFor();
  await saveScreenshot(page, "maintenance-planned");
  expect(await page.getByText("Do your work").count()).toBe(0);
  await cancel.click();
  await page.getByRole("dialog").getByRole("button", { name: "Cancel the maintenance" }).click();
  await page.getByRole("heading", { name: "Maintenance was cancelled." }).waitFor();
  expect(errors()).toEqual([]);
  await page.context().close();
});

test("the form for a maintenance notices a dead member", async () => {
  const { page } = await world.open("/ui/c/prod-eu/maintenance");
  await page.getByText("Safe to start now.").waitFor();
  await world.cluster.kill(2);
  await page.getByText("Not safe to start now.").waitFor();
  await page.context().close();
});

test("on a phone, the form for a silence is on the screen", async () => {
  const { page } = await world.open("/ui/c/prod-eu/alerts", PHONE);
  const firing = async () => (await world.api("alerts")).alerts.find((each: Alert) => each.state === "firing");
  await expect.poll(firing, { timeout: 20_000 }).toBeDefined();
  const alert: Alert = await firing();
  for (const path of [`/ui/alerts/${alert.id}`, `/ui/incidents/${alert.incident_id}`]) {
    await page.goto(new URL(path, page.url()).href);
    await page
      .getByRole("button", { name: /^Silence/ })
      .first()
      .click();
    const form = page.getByRole("form", { name: "Silence" });
    const top = (await form.boundingBox())?.y;
    await saveScreenshot(page, "silence-phone");
    expect(top, path).toBeGreaterThan(-1);
    expect(top, path).toBeLessThanOrEqual(PHONE.viewport.height / 2);
  }
  await page.context().close();
});
