// What a user does with the dashboard of a real monitor.
import { afterAll, beforeAll, expect, test } from "vitest";
import { accessibilityFaults, saveScreenshot } from "./browser";
import { startWorld, type World } from "./world";

let world: World;

beforeAll(async () => {
  world = await startWorld();
}, 60_000);
afterAll(() => world?.stop());

test.each(["metrics", "alerts?tab=rules", "keys", "events"])("%s is readable in the dark", async (path) => {
  const { page } = await world.open(`/ui/c/prod-eu/${path}`, { colorScheme: "dark" });
  await page.locator("table, .panels, .title").first().waitFor();
  await saveScreenshot(page, `${path.replace(/\W/g, "-")}-dark`);
  expect(await accessibilityFaults(page)).toEqual([]);
  await page.context().close();
});

test("the first range and its resolution fit a short history", async () => {
  const { page, errors } = await world.open("/ui/c/prod-eu/metrics");
  await page.getByRole("button", { name: "5 min", exact: true, pressed: true }).waitFor({ timeout: 40_000 });
  await page.getByText("Requires node_exporter").first().waitFor();
  await Promise.all([
    page.waitForRequest(/metrics\/history.*apply_lag_entries.*from=300s/),
    page.goto(page.url().replace("metrics", "members/infra1")),
  ]);
  expect(errors()).toEqual([]);
  await page.context().close();
});

test("benchmarks are started, followed, and compared with the one before", async () => {
  const { page, errors } = await world.open("/ui/c/prod-eu/benchmark");
  for (const button of ["Run a benchmark", "Run again"]) {
    await page.getByRole("button", { name: button }).click();
    await page.getByLabel("Duration").fill("4s");
    await page.getByRole("button", { name: "Start", exact: true }).click();
    await page.getByText("A benchmark is running.").waitFor();
    await page.getByText("Latency by percentile").waitFor({ timeout: 30_000 });
    await page.getByRole("heading", { name: "operations per second" }).waitFor();
  }
  await page.getByText("blue: run 1").waitFor();
  await page.getByText("The comparison with run 1 is inconclusive: it needs runs of over 20 s.").waitFor();
  await page.getByRole("cell", { name: "throughput" }).waitFor();
  await saveScreenshot(page, "benchmark");
  expect(errors()).toEqual([]);
  await page.context().close();
});

test("a dead member is seen within 3 s, and its alert can be acknowledged and silenced", async () => {
  const { page, errors } = await world.open("/ui/c/prod-eu");
  await page.getByRole("heading", { name: "Healthy." }).waitFor();
  await world.cluster.kill(2);
  const killed = Date.now();
  await page
    .getByRole("heading", { name: "One more failure stops the cluster. Applications work. infra3 has been down" })
    .waitFor();
  expect(Date.now() - killed).toBeLessThan(3000);

  await page.getByRole("button", { name: "Acknowledge" }).click();
  await page.getByLabel("Your name").fill("ann");
  await page.getByLabel("Comment").fill("new disk");
  await page.getByRole("dialog").getByRole("button", { name: "Acknowledge" }).click();
  await page.getByText("ann is working on it").waitFor();
  await saveScreenshot(page, "member-down-real");

  // Another window of the same browser follows.
  const other = await page.context().newPage();
  await other.goto(page.url());
  await other.getByText("ann is working on it").waitFor();

  await page.getByRole("link", { name: "Alerts" }).click();
  await page.getByText("ann is working on it").waitFor();
  await page.getByRole("button", { name: /^\d+ alerts?(, \d+ more pending)? · / }).click();
  // After a minute, it is a hidden consequence of MemberUnreachable.
  const quorumAtRisk = await page.getByRole("link", { name: "QuorumAtRisk" }).getAttribute("href");
  await page.getByRole("button", { name: "Silence", exact: true }).first().click();
  await page.getByLabel("Reason").fill("maintenance");
  await page.getByRole("form", { name: "Silence" }).getByText("infra3").first().waitFor();
  await saveScreenshot(page, "silence");
  expect(await accessibilityFaults(page)).toEqual([]);
  await page.getByRole("button", { name: /^Silence for/ }).click();
  await page.getByRole("button", { name: "Silences" }).click();
  await expect.poll(() => page.getByRole("cell", { name: "maintenance" }).count()).toBe(1);
  await page.getByRole("button", { name: "End silence" }).click();
  await page.getByRole("cell", { name: "ended" }).waitFor();
  expect(errors()).toEqual([]);

  await page.goto(new URL(quorumAtRisk ?? "", page.url()).href);
  await page.getByRole("heading", { name: "Members up" }).waitFor();
  await page.getByRole("heading", { name: "What to do" }).waitFor();
  await saveScreenshot(page, "alert");

  world.cluster.startMember(2);
  await page.getByRole("link", { name: "Overview" }).click();
  // The alert fires until the member has been back for 30 s.
  await page.getByRole("heading", { name: "Healthy." }).waitFor({ timeout: 90_000 });
  await other.getByRole("heading", { name: "Healthy." }).waitFor();
  await page.context().close();
}, 180_000);

test("without a connection nothing is green, and the page recovers by itself", async () => {
  const { page } = await world.open("/ui/c/prod-eu");
  await page.getByRole("heading", { name: "Healthy." }).waitFor();
  await world.monitor.program?.stop();
  await page
    .getByRole("heading", { name: "Status unknown. etcd-monitor is not responding." })
    .waitFor({ timeout: 8000 });
  await page.getByText(/Last known state, at \d+:\d+: Healthy\./).waitFor();
  await page.getByText("No connection to etcd-monitor for").waitFor();
  await saveScreenshot(page, "stale");
  await world.monitor.restart();
  await page.getByRole("heading", { name: "Healthy." }).waitFor({ timeout: 15_000 });
  await page.context().close();
});

test("pages and rows are reached by keys", async () => {
  const { page } = await world.open("/ui/c/prod-eu");
  await page.getByRole("heading", { name: "Healthy." }).waitFor();
  await page.getByRole("link", { name: "infra1" }).waitFor();
  await page.keyboard.press("j");
  await page.keyboard.press("Enter");
  await page.getByRole("heading", { name: "infra1" }).first().waitFor();
  await page.keyboard.press("g");
  await page.keyboard.press("m");
  await page.getByRole("button", { name: "Live" }).waitFor();
  await page.getByRole("button", { name: "1 h", exact: true }).press("Enter");
  await page.keyboard.press("-");
  await expect.poll(() => new URL(page.url()).search).toBe("?from=6h");
  await page.getByText("Requires node_exporter").waitFor();
  await page.keyboard.press("j");
  await page.keyboard.press("Enter");
  await page.getByRole("dialog", { name: "Requests" }).waitFor();
  await page.keyboard.press("Escape");
  await page.getByRole("button", { name: "Compare" }).click();
  await page.getByRole("button", { name: "Day before" }).waitFor();
  for (let step = 0; step < 3; step += 1) await page.goBack();
  await page.keyboard.press("?");
  await page.getByRole("heading", { name: "Keyboard shortcuts" }).waitFor();
  await page.keyboard.press("Escape");
  await page.goBack();
  await page.getByRole("heading", { name: "infra1" }).first().waitFor();
  await page.context().close();
});
