// A page keeps what its user has typed or chosen, shows the caveats of an answer, and has a way back.
import type { Page } from "playwright-core";
import { expect, onTestFinished, test } from "vitest";
import type { Alerts, Deletions, IncidentStory, Repairs } from "../src/data/types";
import type { Run } from "../src/judge/benchmark";
import { incidentId } from "./fake_incidents.mjs";
import { changeAnswers, expectUsable, fakePages } from "./fake_pages";

const openTab = fakePages();
const INCIDENT = `/incidents/${incidentId("ledger")}`;

async function open(path: string, prepare?: (page: Page) => Promise<unknown>): Promise<Page> {
  const { page } = await openTab(`/ui${path}`, prepare);
  onTestFinished(() => page.context().close());
  return page;
}

/** As when the tab comes to the foreground. */
const refresh = (page: Page) => page.evaluate(() => document.dispatchEvent(new Event("visibilitychange")));

test("only a note that begins with “To do:” is a task", async () => {
  const page = await open(INCIDENT, (page) =>
    changeAnswers<IncidentStory>(page, `/api/v1${INCIDENT}`, ({ facts, started_at }) => ({
      ended_at: started_at,
      facts: ["To download the logs", "To do: order disks"].flatMap((text) =>
        facts.slice(0, 1).map((fact) => ({ ...fact, kind: "note" as const, by: "ann", text })),
      ),
    })),
  );
  await page.getByText("Order disks ann").waitFor();
  expect(await page.getByText(/^Wnload/).count()).toBe(0);
});

test("the field of a note keeps what is typed while one is saved, and has its own words", async () => {
  let answer = () => {};
  const answered = new Promise<void>((resolve) => {
    answer = resolve;
  });
  const page = await open(INCIDENT, (page) =>
    page.route("**/notes", (route) => answered.then(() => route.fulfill({ json: {} }))),
  );
  const field = page.getByLabel("Note");
  await page.getByLabel("Your name").fill("ann");
  for (const [text, fault] of [
    ["  ", "The note is empty."],
    ["字".repeat(1400), "The note is too long by 67 characters."],
  ] as const) {
    await field.fill(text);
    await field.press("Enter");
    await page.getByText(fault).waitFor();
  }
  await field.fill("first");
  await field.press("Enter");
  await field.pressSequentially("second");
  answer();
  await expect.poll(() => field.inputValue(), { timeout: 10_000 }).toBe("second");
});

test("an acknowledgement stays open while the alerts cannot be read", async () => {
  const page = await open("/c/ledger", (page) =>
    changeAnswers<{ alerts: object[] }>(page, "/api/v1/alerts", ({ alerts }) => ({
      alerts: alerts.map((alert) => ({ ...alert, acknowledgement: null })),
    })),
  );
  await page.getByRole("button", { name: "Acknowledge" }).click();
  await page.getByLabel("Comment").fill("on my way");
  await page.route(/v1\/alerts\?/, (route) => route.fulfill({ status: 503, json: { detail: "the disk hangs" } }));
  await refresh(page);
  await page.locator(".headline button", { hasText: "Try again" }).waitFor({ state: "attached" });
  expect(await page.getByLabel("Comment").inputValue()).toBe("on my way");
});

test("an acknowledgement keeps its comment when someone else is faster", async () => {
  let acknowledgement: object | null = null;
  const page = await open("/c/ledger", (page) =>
    changeAnswers<{ alerts: object[] }>(page, "/api/v1/alerts", ({ alerts }) => ({
      alerts: alerts.map((alert) => ({ ...alert, acknowledgement })),
    })),
  );
  await page.getByRole("button", { name: "Acknowledge" }).click();
  await page.getByLabel("Comment").fill("on my way");
  acknowledgement = { by: "bob", comment: null };
  await refresh(page);
  await page.getByText("someone else has acknowledged the problem").waitFor();
  expect(await page.getByLabel("Comment").inputValue()).toBe("on my way");
  expect(await page.getByRole("button", { name: "Acknowledge" }).isDisabled()).toBe(true);
  await expectUsable(page, "acknowledged-meanwhile");
});

test("the explanation of a log does not stay below other lines that could not be sent", async () => {
  const page = await open("/c/prod-eu/events?log");
  const explain = async (text: string) => {
    await page.getByLabel("etcd log lines").fill(text);
    await page.getByRole("button", { name: "Explain", exact: true }).click();
  };
  await explain("mvcc: database space exceeded");
  await page.getByText("led to: Requests are slow.").waitFor();
  await page.route("**/explain-log", (route) => route.abort());
  await explain("another line");
  await page.getByText("etcd-monitor did not respond").waitFor();
  expect(await page.getByText("led to:").count()).toBe(0);
});

test("a silence needs a reason, and its form has its real end", async () => {
  const page = await open("/c/prod-eu/alerts", (page) =>
    page.route(/dry_run/, (route) => route.fulfill({ json: { alerts: [], warnings: [] } })),
  );
  await page.getByRole("button", { name: "New silence" }).click();
  await page.getByLabel("Reason").fill("  ");
  expect(await page.locator("[name=comment]:invalid").count()).toBe(1);
  const isNow = async () => {
    const end = new Date(Date.now() + 4 * 3_600_000).toTimeString().slice(0, 5);
    return (await page.locator("#silence-end").innerText()).endsWith(end);
  };
  await expect.poll(isNow, { timeout: 10_000 }).toBe(true);
});

test("a benchmark that its generator limited is not green", async () => {
  const page = await open("/c/prod-eu/benchmark/5", (page) =>
    changeAnswers<Run>(page, "/api/v1/performance/benchmark/5", ({ result }) => ({
      result: result && { ...result, client: { limited: "the load generator was busy 97 % of the time" } },
    })),
  );
  await page.getByRole("heading", { name: "The load generator was the bottleneck" }).waitFor();
  await page.getByText("busy 97 % of the time").waitFor();
  await page.getByText("was met.").waitFor();
  expect(await page.locator("main :is(h1, .runs .selected) .sign.ok").count()).toBe(0);
  await expectUsable(page, "limited-benchmark");
});

test.each([
  ["better", 0, "Faster than before.", 1],
  ["cannot say", 0, "The comparison with earlier runs is inconclusive.", 1],
  ["no difference", 40, "40 operations failed.", 0],
])("the headline of a benchmark that is %j with %i failures", async (verdict, failed, text, greens) => {
  const page = await open("/c/prod-eu/benchmark/5", (page) =>
    changeAnswers<Run>(page, "/api/v1/performance/benchmark/5", ({ result }) => ({
      verdict,
      comparison: { verdict, values: [] },
      result: result && { ...result, failed },
    })),
  );
  await page.locator(".title").getByText(text).waitFor();
  expect(await page.locator("h1 .sign.ok").count()).toBe(greens);
});

test("repairs can be resumed after a rejection", async () => {
  let isPaused = true;
  const until = new Date(Date.now() + 3_600_000).toISOString();
  const pause = { kind: "recover_space" as const, until, reason: "an operator rejected the last repair" };
  const page = await open("/c/prod-eu/repairs", async (page) => {
    await changeAnswers<Repairs>(page, "/api/v1/repairs", ({ clusters, repairs }) => ({
      clusters: clusters.map((each) => ({ ...each, mode: "approve" as const, pauses: isPaused ? [pause] : [] })),
      repairs: repairs
        .filter(({ state }) => state === (isPaused ? "rejected" : "proposed"))
        .map((each) => ({ ...each, cluster: "prod-eu" })),
    }));
    await page.route("**/repairs/resume", (route) => {
      isPaused = route.request().postDataJSON().cluster !== "prod-eu";
      return route.fulfill({ json: {} });
    });
  });
  await page.getByRole("heading", { name: "Repairs are paused." }).waitFor();
  await expectUsable(page, "paused-repairs");
  await page.getByRole("button", { name: "Resume repairs" }).click();
  await page.getByRole("button", { name: "Resume", exact: true }).click();
  await page.getByRole("button", { name: "Approve" }).waitFor();
});

test("the Overview refuses a time in the future", async () => {
  const page = await open("/c/prod-eu?at=2100-01-01T00:00:00Z");
  await page.getByRole("heading", { name: "is in the future." }).waitFor();
});

test("the Overview of a past time does not take a missing incident for health", async () => {
  const page = await open(`/c/prod-eu?at=${new Date(Date.now() - 60_000).toISOString()}`, (page) =>
    changeAnswers(page, "/api/v1/incidents", () => ({ incidents: [] })),
  );
  await page.getByText("A problem that ends before its alert fires has no incident.").waitFor();
});

test("Events names each of the members that were down", async () => {
  const at = new Date(Date.now() - 60_000).toISOString();
  const members = ["infra1", "infra2"];
  const fired = { at, type: "alert_firing", severity: "warning", cluster: "ledger", text: "As logged." };
  const headline = { text: "One member was down.", impact: "", tone: "ok" as const };
  const page = await open("/c/ledger/events", async (page) => {
    const events = members.map((subject) => ({ ...fired, subject, detail: { alert_id: subject } }));
    await changeAnswers(page, "/api/v1/events", () => ({ events }));
    await changeAnswers<Alerts>(page, "/api/v1/alerts", ({ alerts }) => ({
      alerts: members.flatMap((subject) =>
        alerts.slice(0, 1).map((alert) => ({
          ...{ ...alert, id: subject, subject, pending_since: at, problem_ended_at: at },
          headline: { ...alert.headline, ...headline },
        })),
      ),
    }));
  });
  for (const member of members) await page.getByRole("cell", { name: `${member} was down.` }).waitFor();
});

test("a lesser incident points to the outage of its cluster", async () => {
  const page = await open(INCIDENT, (page) =>
    changeAnswers<IncidentStory>(page, `/api/v1${INCIDENT}`, ({ headline }) => ({
      headline: { ...headline, tone: "notice", text: "The members run a release with known bugs.", impact: "" },
    })),
  );
  const link = page.getByRole("link", { name: "the next step on the Overview" });
  expect(await link.getAttribute("href")).toBe("/ui/c/ledger");
  await expectUsable(page, "lesser-incident");
  const outage = await open(INCIDENT);
  await outage.getByRole("heading", { name: "Next step" }).waitFor();
  expect(await outage.getByText("the next step on the Overview").count()).toBe(0);
});

test("a deletion that was not undone is not green, and the search is offered once", async () => {
  const command = "etcd-monitor ctl deletions";
  const page = await open("/c/prod-eu/backups", (page) =>
    changeAnswers<Deletions>(page, "/api/v1/kv/deletions", ({ deletions }) => ({
      search_command: command,
      deletions: deletions.slice(0, 1).map((each) => ({ ...each, command, in_change_log: true })),
    })),
  );
  await page.getByText("Noticed at").waitFor();
  expect(await page.locator("#deletions .command").count()).toBe(1);
  expect(await page.locator("#deletions .sign.ok").count()).toBe(0);
});

test("the number of incidents is not red for a critical problem that has ended", async () => {
  const page = await open("/c/ledger/events", (page) =>
    changeAnswers<{ clusters: object[] }>(page, "/api/v1/clusters", ({ clusters }) => ({
      clusters: clusters.map((each) => ({ ...each, open_incidents: { count: 1, worst: "warning" } })),
    })),
  );
  await page.getByRole("link", { name: "Incidents" }).locator(".count.warn").waitFor();
});

test("a long label of a chart on the Overview does not run into the next one", async () => {
  const page = await open("/c/prod-eu");
  const label = page.locator(".strips.tall b", { hasText: "failed" });
  await label.evaluate((text) => text.append(" and some were rejected earlier, as in a narrow column"));
  const overflow = (cells: Element[]) => cells.map((cell) => cell.scrollHeight - cell.clientHeight);
  expect(await page.locator(".strips.tall > div").evaluateAll(overflow)).toEqual([0, 0, 0, 0, 0]);
});

test("an election counts if the monitor started while there was no leader", async () => {
  const page = await open("/c/prod-eu", (page) =>
    changeAnswers(page, "/api/v1/cluster/leader", () => ({ history: [], changes: 0, since: new Date().toISOString() })),
  );
  await page
    .locator(".facts > div", { hasText: "Elections" })
    .getByText(/^last \d/)
    .waitFor();
});
