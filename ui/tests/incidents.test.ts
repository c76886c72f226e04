// The list of incidents and the page of one, after part of the problem has ended.
import { expect, test } from "vitest";
import type { Alert, IncidentStory, Incidents } from "../src/data/types";
import { incidentId } from "./fake_incidents.mjs";
import { changeAnswers, expectUsable, fakePages } from "./fake_pages";

const open = fakePages();
const id = incidentId("ledger");

test("an incident is open while a problem lasts, and is dated by the problem in its headline", async () => {
  const { page } = await open("/ui/c/ledger/incidents", (page) =>
    changeAnswers<Incidents>(page, "/api/v1/incidents", ({ incidents }) => ({
      incidents: incidents.map((each) => ({
        ...each,
        began_at: "2020-01-01T00:00:00Z",
        recovered_after_seconds: 75,
        is_end_unobserved: each.ended_at !== null,
      })),
    })),
  );
  await page.getByRole("heading", { name: "Open 1" }).waitFor();
  const rows = await page.locator("table.incidents").innerText();
  expect(rows).not.toMatch(/not yet resolved|2020|1 Jan/);
  expect(rows).toMatch(/at least 21 min 38 s\s+at least 21 min 38 s/);
  await page.context().close();
});

test("an incident names everyone who acknowledged it, and a start that the monitor did not see", async () => {
  const { page } = await open("/ui/c/ledger/incidents", (page) =>
    changeAnswers<Incidents>(page, "/api/v1/incidents", ({ incidents }) => ({
      incidents: incidents.map((each) => ({ ...each, is_start_unobserved: true, acknowledged_by: ["ann", "ben"] })),
    })),
  );
  await page.getByRole("heading", { name: "Open 1" }).waitFor();
  expect(await page.locator("table.incidents").innerText()).toMatch(
    /or earlier\s+at least 21 min 38 s\s+at least 21 min 38 s\s+ann and ben/,
  );
  await page.context().close();
});

test("Silence mutes every alert of an incident, and a failed attempt creates none twice", async () => {
  const created: string[] = [];
  let refuses = true;
  const { page } = await open(`/ui/incidents/${id}`, async (page) => {
    await changeAnswers<IncidentStory>(page, `/api/v1/incidents/${id}`, ({ alerts: [first] }) => ({
      alerts: [
        ["QuorumLost", ""],
        ["MemberUnreachable", "m2"],
        ["MemberUnreachable", "m3"],
        ["etcdNoLeader", "m1"],
      ].map(([rule, subject]) => ({ ...first, id: `${rule}${subject}`, rule, subject }) as Alert),
    }));
    await page.route(/api\/v1\/silences/, (route) => {
      if (route.request().url().includes("dry_run")) return route.fulfill({ json: { alerts: [], warnings: [] } });
      if (route.request().method() !== "POST") return route.fallback();
      if (created.length === 1 && refuses) return route.fulfill({ status: 503, json: { detail: "the disk is full" } });
      created.push(route.request().postDataJSON().matchers.join(" "));
      return route.fulfill({ json: {} });
    });
  });
  await page.getByText(`Incident ${id}, since`).waitFor();
  await page.getByRole("button", { name: "Silence", exact: true }).click();
  const form = page.getByRole("form", { name: "Silence" });
  await form.getByLabel("Reason").fill("new hosts");
  await form.getByLabel("Your name").fill("ann");
  await expectUsable(page, "incident-silence");
  await form.getByRole("button", { name: /^Silence for/ }).click();
  await form.getByText(/the disk is full/i).waitFor();
  refuses = false;
  await form.getByRole("button", { name: /^Silence for/ }).click();
  await form.waitFor({ state: "detached" });
  expect(created.sort()).toEqual([
    "rule=etcdNoLeader cluster=ledger subject=m1",
    'rule=~"QuorumLost|MemberUnreachable" cluster=ledger subject=~"|m2|m3"',
  ]);
  await page.context().close();
});
