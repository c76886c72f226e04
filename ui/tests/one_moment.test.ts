// All parts of a page show one moment, and a change reaches them without waiting for the next poll.
import type { Page } from "playwright-core";
import { expect, test } from "vitest";
import type { Alerts, Channels, ClusterStatus, ClusterSummary, Members } from "../src/data/types";
import { incidentId } from "./fake_incidents.mjs";
import { changeAnswers, fakePages } from "./fake_pages";

const open = fakePages();
const OVERVIEW = "/ui/c/prod-eu";
// Shorter than the intervals at which the pages poll.
const SOON = { timeout: 8000 };

/** Replaces the event stream. The function that it returns sends a message. */
async function ownStream(page: Page): Promise<(type: string, data: object) => void> {
  const waiting: string[] = [];
  await page.route("**/api/v1/stream", (route) =>
    route.fulfill({
      contentType: "text/event-stream",
      body: `retry: 200\n\nevent: ready\ndata: {"resumed":true}\n\n${waiting.splice(0).join("")}`,
    }),
  );
  return (type, data) => waiting.push(`event: ${type}\ndata: ${JSON.stringify(data)}\n\n`);
}

test("after a recovery, the headline, the quorum bar and the buttons change together", async () => {
  let isBack = false;
  const headline = { text: "Healthy.", impact: "", tone: "ok", since: null, until: null } as const;
  const healthy = () => ({ headline, available: 3, timestamp: new Date().toISOString() });
  const { page } = await open(OVERVIEW, async (page) => {
    // Only the heartbeat reports the change.
    await ownStream(page);
    await changeAnswers<{ clusters: ClusterSummary[] }>(page, "/api/v1/clusters", ({ clusters }) => ({
      clusters: clusters.map((each) => (isBack && each.name === "prod-eu" ? { ...each, ...healthy() } : each)),
    }));
    await changeAnswers<ClusterStatus>(page, "/api/v1/cluster/status", () => (isBack ? healthy() : {}));
    await changeAnswers<Alerts>(page, "/api/v1/alerts", () => (isBack ? { alerts: [] } : {}));
    await page.route("**/api/v1/alerts?*", (route) => setTimeout(() => route.fallback(), 400));
  });
  await page.getByRole("button", { name: "Acknowledge" }).waitFor();
  const seen = await page.evaluateHandle(() => {
    const texts: string[] = [];
    const note = () => texts.push(document.querySelector(".headline")?.textContent ?? "");
    new MutationObserver(note).observe(document.body, { subtree: true, childList: true, characterData: true });
    return texts;
  });
  isBack = true;
  await page.getByRole("heading", { name: "Healthy." }).waitFor(SOON);
  expect((await seen.jsonValue()).filter((text) => /Healthy/.test(text) && /2 of 3|Acknowledge/.test(text))).toEqual(
    [],
  );
  await page.context().close();
});

test("a delivery is shown at once", async () => {
  let isDelivered = false;
  let send: Awaited<ReturnType<typeof ownStream>> = () => {};
  const { page } = await open(OVERVIEW, async (page) => {
    send = await ownStream(page);
    await changeAnswers<Alerts>(page, "/api/v1/alerts", ({ alerts }) => ({
      alerts: alerts.map((alert) => ({
        ...alert,
        notified: isDelivered ? ["webhook"] : [],
        not_notified: isDelivered ? null : "Nobody was notified yet.",
      })),
    }));
  });
  await page.getByText("Nobody was notified yet.").waitFor();
  isDelivered = true;
  send("refresh", { cluster: "prod-eu" });
  await page.getByText("webhook was notified.").waitFor(SOON);
  await page.context().close();
});

test("the age of a member's state grows between two answers", async () => {
  const { page } = await open(OVERVIEW, (page) =>
    changeAnswers<Members>(page, "/api/v1/cluster/members", ({ members }) => ({
      timestamp: new Date().toISOString(),
      members: members.map((each) => ({ ...each, display: { ...each.display, since_seconds: 0 } })),
    })),
  );
  await page.locator(".members", { hasText: /connection refused, [4-9] s/ }).waitFor({ timeout: 12_000 });
  await page.context().close();
});

test.each([
  [`/ui/incidents/${incidentId("ledger")}`, /Quorum is lost/],
  ["/ui/c/edge-013/maintenance", /Safe to restart/],
  ["/ui/c/prod-eu/members/infra3", /is down/],
])("when the monitor has stopped, %s does not state the present", async (path, present) => {
  const { page } = await open(path);
  const heading = page.getByRole("heading", { level: 1 });
  await heading.filter({ hasText: present }).waitFor();
  await page.route("**/api/v1/**", (route) => route.abort());
  await heading.filter({ hasText: /unknown/ }).waitFor();
  expect(await heading.innerText()).not.toMatch(present);
  await expect.poll(() => page.title()).not.toMatch(present);
  await page.context().close();
});

test("Settings does not call a monitor healthy whose channel is failing", async () => {
  const channel = {
    channel: "webhook",
    broken: false,
    failing_since: new Date().toISOString(),
    last_error: "HTTP 500",
    last_delivered: null,
    dead_letters: 0,
  } as Channels["channels"][number];
  const { page } = await open("/ui/settings", async (page) => {
    await changeAnswers<Channels>(page, "/api/v1/alerts/channels", () => ({ channels: [channel] }));
    await changeAnswers<Alerts>(page, "/api/v1/alerts", () => ({ alerts: [] }));
  });
  await page.getByText("HTTP 500").waitFor();
  await page.locator("section", { hasText: "This monitor" }).getByText("1 problem").waitFor(SOON);
  await page.context().close();
});
