import { expect, test } from "vitest";
import type { Alert, Alerts } from "../data/types";
import { headlineOf, pageTitle, wordsOf } from "./headline";
import { alertOf, headline, statusOf } from "./testing";

const NOW = Date.parse("2026-12-08T14:32:08Z");
const NEWER = "2026-12-08T14:32:07.500Z";
const noticed = headline("A certificate is valid only until {until}.", "notice", { until: "2027-01-02T00:00:00Z" });
const lost = headline("Quorum is lost.", "critical", {
  impact: "All writes have failed since {since}.",
  since: "2026-12-08T14:02:07Z",
});
const slow = headline("Writes are slow.", "warning");

const answerOf = (...alerts: Alert[]) => ({ data: { alerts } as Alerts, problem: undefined });
const NOT_READ = { data: undefined, problem: undefined };
const FAILED = { ...answerOf(), problem: new Error("the disk is full") };

test.each([
  ["a healthy cluster", statusOf().headline, answerOf(), "Healthy. Tolerates the loss of 1 member."],
  ["alerts that were not read yet", statusOf().headline, NOT_READ, "Loading. The state of prod-eu is not known yet."],
  ["alerts that cannot be read", noticed, FAILED, "Status unknown. The alerts could not be loaded."],
  ["a warning, before the alerts were read", slow, NOT_READ, "Writes are slow. Applications work."],
  ["a warning without the alerts", slow, FAILED, "Writes are slow. Applications work."],
  [
    "an alert that is newer than the status, whose next version will judge it",
    statusOf().headline,
    answerOf(alertOf({ headline: slow, firing_since: NEWER })),
    "Healthy. Tolerates the loss of 1 member.",
  ],
])("%s", (_, sent, alerts, text) => {
  const shown = headlineOf(statusOf({ headline: sent }), undefined, alerts, NOW);
  expect(`${shown.text} ${shown.impact}`).toBe(text);
  expect(shown.tone === "ok").toBe(text.startsWith("Healthy."));
});

test("a monitor that does not evaluate is not trusted", () => {
  const at = (time: string) => headlineOf(statusOf(), undefined, answerOf(), Date.parse(time)).text;
  expect(at("2026-12-08T14:33:00Z")).toBe("Healthy.");
  expect(at("2026-12-08T14:35:00Z")).toBe("Status unknown.");
});

test("the newest judgement is shown", () => {
  const summary = { headline: slow, timestamp: "2026-12-08T14:32:07.9Z" };
  expect(headlineOf(statusOf(), summary, answerOf(), NOW).text).toBe("Writes are slow.");
  const older = { ...summary, timestamp: "2026-12-08T14:32:06Z" };
  expect(headlineOf(statusOf(), older, answerOf(), NOW).text).toBe("Healthy.");
});

test("times are local, and in UTC for the tooltip", () => {
  const local = new Intl.DateTimeFormat("en-GB", { hour: "2-digit", minute: "2-digit" });
  expect(wordsOf(lost, NOW)).toEqual({
    text: "Quorum is lost.",
    impact: `All writes have failed since ${local.format(Date.parse(lost.since ?? ""))}.`,
    inUtc: "Quorum is lost. All writes have failed since 2026-12-08 14:02:07 UTC.",
  });
  expect(wordsOf({ ...lost, since: null }, NOW).impact).toBe("All writes have failed since —.");
  expect(wordsOf(slow, NOW).inUtc).toBeUndefined();
});

test("the title of the page has the headline", () => {
  const status = statusOf({ available: 1 });
  expect(pageTitle(status, lost, NOW)).toBe("1/3 prod-eu: Quorum is lost.");
  expect(pageTitle(status, headlineOf(status, undefined, FAILED, NOW), NOW)).toBe("prod-eu: Status unknown.");
});
