// A page does not drop a part of what the monitor knows, and does not say "none" where something waits.
import { expect, test } from "vitest";
import type {
  Alerts,
  Backups,
  ClusterStatus,
  Event,
  Events,
  IncidentStory,
  Incidents,
  Members,
  Repairs,
} from "../src/data/types";
import { incidentId } from "./fake_incidents.mjs";
import { changeAnswers, expectUsable, fakePages } from "./fake_pages";

const open = fakePages();
const ago = (seconds: number) => new Date(Date.now() - seconds * 1000).toISOString();
const eventOf = (seconds: number, type: string, subject: string, detail: object | null = null) =>
  ({ at: ago(seconds), type, subject, severity: "warning", cluster: "prod-eu", text: "QuorumLost", detail }) as Event;

test("Events has a failed delivery and the later one, each at its time", async () => {
  const events = [
    eventOf(100, "notification_delivered", "webhook", { alert_ids: ["a"] }),
    ...[150, 199].map((seconds) => eventOf(seconds, "notification_retry", "webhook", { alert_ids: ["a"] })),
    eventOf(200, "alert_firing", "QuorumLost", { alert_id: "a" }),
  ];
  const { page } = await open("/ui/c/prod-eu/events", (page) =>
    changeAnswers<Events>(page, "/api/v1/events", () => ({ events })),
  );
  const rows = page.locator("table.history td.wrap");
  await rows.first().waitFor();
  expect(await rows.allInnerTexts()).toEqual([
    "Sent to webhook: QuorumLost",
    "Could not notify webhook: QuorumLost",
    "QuorumLost",
  ]);
  await page.context().close();
});

test("an incident with two outages has the cause of each, also in its text", async () => {
  const causes = ["infra1 and infra2 are down.", "infra2 and infra3 are down."];
  const outages = causes.map((cause, index) => ({
    since: ago(300 - 100 * index),
    until: ago(270 - 100 * index),
    seconds: 30,
    cause,
    certainty: "certain" as const,
  }));
  const id = incidentId("ledger");
  const { page } = await open(`/ui/incidents/${id}`, async (page) => {
    await page.context().grantPermissions(["clipboard-read", "clipboard-write"]);
    await changeAnswers<IncidentStory>(page, `/api/v1/incidents/${id}`, () => ({ outages }));
  });
  await page.getByRole("button", { name: "Copy as text" }).click();
  const copied = await page.evaluate(() => navigator.clipboard.readText());
  for (const text of [await page.locator(".incident").innerText(), copied])
    for (const cause of causes) expect(text).toContain(`for 30 s. Cause: ${cause}`);
  await page.context().close();
});

test("the total of a month is a minimum if one of its lengths is", async () => {
  const { page } = await open("/ui/incidents", (page) =>
    changeAnswers<Incidents>(page, "/api/v1/incidents", ({ incidents }) => ({
      incidents: incidents.map((each) => ({ ...each, is_end_unobserved: true })),
    })),
  );
  const total = page.locator("tr.kind", { hasText: "could not write" }).first();
  expect(await total.innerText()).toContain("for at least");
  await page.context().close();
});

test("Repairs says that the database is full, and why its repair waits", async () => {
  const why = "the live keys do not fit in the quota";
  const { page } = await open("/ui/c/ledger/repairs", async (page) => {
    await changeAnswers<ClusterStatus>(page, "/api/v1/cluster/status", ({ verdicts }) => ({
      verdicts: verdicts.map((each) => ({ ...each, check: "AlarmNospace" })),
    }));
    await changeAnswers<Repairs>(page, "/api/v1/repairs", ({ clusters }) => ({
      clusters: clusters.map((each) => ({ ...each, mode: "approve" as const, waiting_for: why })),
      repairs: [],
    }));
  });
  await page.getByText(why).waitFor();
  await expect.poll(() => page.getByRole("heading", { level: 1 }).innerText()).toContain("The database is full");
  await page.context().close();
});

test("after a rejected recovery, the Overview has the button that resumes it", async () => {
  const reason = "an operator rejected the last repair";
  const pauses = (["defragment", "recover_space"] as const).map((kind) => ({ kind, until: ago(-3600), reason }));
  const { page } = await open("/ui/c/ledger", (page) =>
    changeAnswers<Repairs>(page, "/api/v1/repairs", ({ clusters }) => ({
      clusters: clusters.map((each) => ({ ...each, mode: "approve" as const, pauses, waiting_for: reason })),
      repairs: [],
    })),
  );
  await page.getByRole("button", { name: "Resume repairs" }).waitFor();
  expect(await page.getByRole("region", { name: "Paused repairs" }).innerText()).not.toMatch(/defragmentation/i);
  await page.context().close();
});

test("the end of a maintenance warns of a member that is down", async () => {
  const { page } = await open("/ui/c/edge-014/maintenance", (page) =>
    changeAnswers<Members>(page, "/api/v1/cluster/members", ({ members }) => ({
      members: members.map((each) => ({ ...each, responds: each.name !== "infra3" })),
    })),
  );
  await page.getByRole("button", { name: "End now" }).click();
  await page.getByRole("dialog").getByText("infra3 is still down.").waitFor();
  await page.context().close();
});

test("the page of a member says once that it is down, and not since the monitor's start", async () => {
  const { page } = await open("/ui/c/prod-eu/members/infra3", (page) =>
    changeAnswers<Members>(page, "/api/v1/cluster/members", ({ members }) => ({
      members: members.map((each) => ({ ...each, link: { ...each.link, state: "down" as const, since: ago(5) } })),
    })),
  );
  await page.getByText("MemberUnreachable").waitFor();
  expect(await page.getByRole("heading", { level: 1 }).innerText()).toBe("infra3 is down.");
  expect(await page.locator(".sheet").innerText()).not.toContain("down since");
  await page.context().close();
});

test("a restore that loses nothing says so, and each backup has its command", async () => {
  let name = "";
  const { page } = await open("/ui/c/prod-eu/backups", (page) =>
    changeAnswers<Backups>(page, "/api/v1/backups", ({ backups }) => {
      name = backups[0]?.name ?? "";
      return { rpo_seconds: 0 };
    }),
  );
  await page.getByRole("heading", { name: "would not lose any writes" }).waitFor();
  await page.getByRole("link", { name: `Restore ${name}` }).click();
  const command = await page.locator(".restore .command code").innerText();
  expect(command).toContain(`restore-plan ${name} --scripts=`);
  expect(command).not.toMatch(/TIME|--at/);
  await expectUsable(page, "restore-one-backup");
  await page.context().close();
});

test("the Overview has one statement about people, and no column without values", async () => {
  const nobody = "Nobody was notified: no channels configured.";
  const { page } = await open("/ui/c/prod-eu", async (page) => {
    await changeAnswers<Alerts>(page, "/api/v1/alerts", ({ alerts }) => ({
      alerts: alerts.map((alert) => ({ ...alert, notified: [], not_notified: nobody })),
    }));
    await changeAnswers<Members>(page, "/api/v1/cluster/members", ({ members }) => ({
      members: members.map((each) => ({ ...each, certificates: [] })),
    }));
  });
  expect(await page.locator(".headline p", { hasText: nobody }).innerText()).toBe(nobody);
  await page.getByRole("link", { name: "infra1" }).waitFor();
  expect(await page.locator(".members thead").innerText()).not.toContain("Certificate");
  await page.context().close();
});

test("on Metrics, close events are labelled, an outage is red, and a drag zooms in", async () => {
  const events = [1800, 1900, 2000, 2100].map((seconds, index) => eventOf(seconds, "member_restarted", `m${index}`));
  const { page, errors } = await open("/ui/c/ledger/metrics?from=1h", (page) =>
    changeAnswers<Events>(page, "/api/v1/events", () => ({ events })),
  );
  const chart = page.getByRole("region", { name: "Database", exact: true });
  await page.getByText("Requires node_exporter").waitFor();
  await expect.poll(() => chart.locator(".labels text").count()).toBe(events.length);
  await chart.locator(".incident-band.crit").first().waitFor({ state: "attached" });
  const box = await chart.locator(".plots").boundingBox();
  if (!box) throw new Error("there is no chart");
  await page.mouse.move(box.x + box.width / 4, box.y + 20);
  await page.mouse.down();
  await page.mouse.move(box.x + box.width / 2, box.y + 20, { steps: 4 });
  await page.mouse.up();
  await page.waitForURL(/from=.*&to=/);
  const [from = 0, to = 0] = ["from", "to"].map((name) => Date.parse(new URL(page.url()).searchParams.get(name) ?? ""));
  expect(Math.round((to - from) / 60_000)).toBe(15);
  expect(await page.getByRole("toolbar", { name: "Selected range" }).count()).toBe(0);
  expect(errors()).toEqual([]);
  await page.context().close();
});
