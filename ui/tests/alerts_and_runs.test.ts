// The lists of alerts, silences and benchmark runs, in states that are hard to produce.
import type { Page } from "playwright-core";
import { expect, onTestFinished, test } from "vitest";
import type { AlertHistory, Events } from "../src/data/types";
import type { Run } from "../src/judge/benchmark";
import { changeAnswers, fakePages } from "./fake_pages";

const openTab = fakePages();
const RUNS = "/api/v1/performance/benchmark";
const POLL = { timeout: 20_000 };

async function open(path: string, prepare: (page: Page) => Promise<unknown>): Promise<Page> {
  const { page } = await openTab(path, prepare);
  onTestFinished(() => page.context().close());
  return page;
}

test("an alert whose details have not loaded is not called unsent", async () => {
  const page = await open("/ui/alerts", (page) => page.route(/api\/v1\/alerts\?cluster=/, () => {}));
  await page.locator(".firing .row").first().waitFor();
  expect(await page.locator(".firing").innerText()).not.toContain("not sent");
});

test("the history has no pending alerts, and one row for one sentence", async () => {
  const page = await open("/ui/alerts?tab=history", (page) =>
    changeAnswers<AlertHistory>(page, "/api/v1/alerts/history", ({ history: [first] }) => ({
      history: (["firing", "pending"] as const).flatMap((what) =>
        ["A", "B", "C"].flatMap((rule) => (first ? { ...first, what, alert: { ...first.alert, id: rule, rule } } : [])),
      ),
    })),
  );
  await expect.poll(() => page.locator(".history tbody tr").count(), POLL).toBe(1);
  expect(await page.locator(".history tbody a").count()).toBe(3);
});

test("the parts of a silence are one row, which one press ends", async () => {
  const times = { starts_at: new Date().toISOString(), ends_at: new Date(Date.now() + 3_600_000).toISOString() };
  const silences = ["m1", "m2"].map((id) => ({
    ...{ id, state: "active", created_by: "ann", comment: "new hosts", ...times },
    matchers: ['alertname="MemberHung"', 'cluster="prod-eu"', `subject="${id}"`],
  }));
  const ended: string[] = [];
  const page = await open("/ui/c/prod-eu/alerts?tab=silences", async (page) => {
    await changeAnswers(page, "/api/v1/silences", () => ({ silences }));
    await page.route("**/api/v1/silences/*", (route) => {
      ended.push(route.request().url().slice(-2));
      return route.fulfill({ json: {} });
    });
  });
  await page.getByText("MemberHung on m2 in prod-eu").waitFor();
  await page.getByRole("button", { name: "End silence" }).click();
  await expect.poll(() => ended, POLL).toEqual(["m1", "m2"]);
});

const changeRuns = (page: Page, change: (runs: Run[]) => Run[]) =>
  changeAnswers<Events>(page, "/api/v1/events", ({ events }) => ({
    events: change(events.flatMap(({ detail }) => (detail ?? []) as unknown as Run)).map(
      (detail) => ({ ...events[0], detail }) as unknown as Events["events"][number],
    ),
  }));

test("a run is compared only with complete runs before it, which can be told apart", async () => {
  const page = await open("/ui/c/prod-eu/benchmark/4?against=6", (page) =>
    changeRuns(page, (runs) => runs.map((run) => (run.id === "2" ? { ...run, state: "cancelled" } : run))),
  );
  const select = page.getByLabel("Compare with");
  await select.waitFor();
  const offered = await select.locator("option").evaluateAll((all) => all.map((each) => each.getAttribute("value")));
  expect(offered).toEqual(["", "3", "1"]);
  expect(await select.innerText()).toMatch(/run 3 at .*: write, 200\/s/);
  expect(await select.inputValue()).toBe("");
});

test("a run is listed before its event is stored", async () => {
  const page = await open("/ui/c/prod-eu/benchmark/6", (page) => changeRuns(page, (runs) => runs.slice(1)));
  await page.locator('.runs a[href$="/benchmark/5"]').waitFor();
  expect(await page.locator('.runs a[href$="/benchmark/6"]').count()).toBe(1);
});

test("the clean-up does not reset the progress, and a run in progress cannot be repeated", async () => {
  const progress = {
    phase: "cleaning up",
    done: 0,
    elapsed_seconds: 0,
    successful: 0,
    failed: 0,
    rate: 0,
    p99_ms: null,
  };
  const page = await open("/ui/c/prod-eu/benchmark/6", (page) =>
    changeAnswers<Run>(page, `${RUNS}/6`, () => ({ state: "running", progress, result: null, comparison: null })),
  );
  expect(await page.getByLabel("Progress").getAttribute("value")).toBe("1");
  expect(await page.getByRole("button", { name: "Run again" }).count()).toBe(0);
});
