// Every workload of the form on real members, and the results that the monitor no longer lists.
import { afterAll, beforeAll, expect, test } from "vitest";
import { FIRST_SETTINGS, WORKLOADS } from "../src/judge/benchmark";
import { saveScreenshot } from "./browser";
import { startWorld, type World } from "./world";

const PATH = "performance/benchmark";
let world: World;

beforeAll(async () => {
  world = await startWorld();
}, 60_000);
afterAll(() => world?.stop());

test.each(WORKLOADS)("the workload %s runs", async (workload) => {
  const { page, errors } = await world.open("/ui/c/prod-eu/benchmark");
  await page.getByRole("button", { name: /^Run (a benchmark|again)/ }).click();
  await page.getByLabel("Workload").selectOption(workload);
  await page.getByLabel("Duration").fill("2s");
  await page.getByRole("button", { name: "Start", exact: true }).click();
  await page.locator(".title").getByText(`: ${workload}, `).waitFor();
  await page.getByRole("heading", { name: "operations per second" }).waitFor({ timeout: 45_000 });
  await page.getByRole("button", { name: "Details and method" }).click();
  await page.getByText(/Of [1-9]\d* operations, [1-9]\d* succeeded(,| and) 0 failed/).waitFor();
  await page.getByText("Latency by percentile").waitFor();
  await saveScreenshot(page, `benchmark-${workload}`);
  expect(errors()).toEqual([]);
  await page.context().close();
});

test("a run with a large result is listed", async () => {
  const { id } = await world.api(PATH, { ...FIRST_SETTINGS, type: "mixed", duration: "45s", key_space: 100 });
  const { page } = await world.open("/ui/c/prod-eu/benchmark");
  await page.getByRole("heading", { name: "operations per second" }).waitFor({ timeout: 90_000 });
  // Away from its own page, the figures of a run come from its event.
  await page.locator(".runs a").last().click();
  const row = page.locator(".runs tr", { has: page.locator(`a[href$="/benchmark/${id}"]`) });
  await row.getByText(/\d ms$/).waitFor();
  await page.context().close();
}, 120_000);

test("an older result opens and can be compared, also after a restart", async () => {
  const ids: string[] = [];
  const isListed = async () => (await world.api(PATH)).benchmarks.some(({ id }: { id: string }) => id === ids[1]);
  while (ids.length < 2 || (await isListed())) {
    const { id } = await world.api(PATH, { type: "write", ops: 30 + ids.length });
    await expect.poll(async () => (await world.api(`${PATH}/${id}`)).state, { timeout: 20_000 }).toBe("finished");
    ids.push(id);
  }
  await world.monitor.program?.stop();
  await world.monitor.restart();
  const { page, errors } = await world.open("/ui/c/prod-eu/benchmark");
  await page.locator(`a[href$="/benchmark/${ids[1]}"]`).click();
  await page.getByRole("button", { name: "Details and method" }).click();
  await page.getByText("Of 31 operations").waitFor();
  await page.getByLabel("Compare with").selectOption(ids[0] ?? "");
  await page.getByText(`with run ${ids[0]}`).waitFor();
  expect(errors()).toEqual([]);
  await page.context().close();
}, 180_000);
