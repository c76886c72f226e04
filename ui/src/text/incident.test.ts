import { expect, test } from "vitest";
import type { Incident, IncidentStory } from "../data/types";
import { afterText, currentCause, incidentText, problemLength, resolutionText } from "./incident";
import { showInUtc } from "./time";

const STORY = {
  cluster: "ledger",
  headline: {
    text: "Quorum is lost.",
    impact: "All writes have failed since {since}.",
    tone: "critical",
    since: "2026-12-22T00:48:07Z",
    until: null,
  },
  acknowledgement: { by: "ann", comment: null, at: "2026-12-22T00:52:40Z", until: null },
  next: { text: "Start ledger-2." },
  likely_cause: null,
  ended_at: null,
  ended_by: null,
} as unknown as IncidentStory;
const NOW = Date.parse("2026-12-22T00:58:12Z");

test("a chat gets the problem, the next step, who works on it, and the link", () => {
  showInUtc(true);
  expect(incidentText(STORY, "https://mon/ui/incidents/7c", NOW).split("\n")).toEqual([
    "✕ ledger: Quorum is lost. All writes have failed since 00:48 UTC.",
    "Next step: Start ledger-2.",
    "ann is working on it.",
    "https://mon/ui/incidents/7c",
  ]);
  showInUtc(false);
});

test("after the end, it says what ended it", () => {
  const headline = { ...STORY.headline, text: "Quorum was lost.", impact: "It lasted 3 min.", tone: "ok" as const };
  const ended = { ...STORY, headline, ended_at: "2026-12-22T00:51:07Z", ended_by: "ledger-2 is responding again." };
  expect(incidentText(ended, "LINK", NOW).split("\n")).toEqual([
    "ledger: Quorum was lost. It lasted 3 min.",
    "Resolution: ledger-2 is responding again.",
    "LINK",
  ]);
});

test("a cause that has ended is not current, although its incident is open", () => {
  const cause = { kind: "disk", text: "A disk is slow.", certainty: "likely" as const, evidence: [], ended_at: null };
  expect(currentCause({ likely_cause: cause })).toBe(cause);
  const story = { ...STORY, likely_cause: { ...cause, ended_at: "2026-12-22T00:51:07Z" } };
  expect(currentCause(story)).toBeNull();
  expect(incidentText(story, "LINK", NOW)).toContain("Most likely cause (ended): A disk is slow.");
});

test.each([
  [0.3, "within 1 s"],
  [272.6, "after 4 min 33 s"],
])("a step after %d seconds is %s", (seconds, text) => {
  expect(afterText(seconds)).toBe(text);
});

test.each([
  [null, {}, undefined],
  [20.4, {}, "20 s"],
  [20.4, { is_start_unobserved: true }, "at least 20 s"],
  [20.4, { is_end_unobserved: true }, "at least 20 s"],
])("the length is that of the problem in the headline: %s s, %j", (seconds, unobserved, text) => {
  const incident = { began_at: "2026-12-22T00:00:00Z", problem_seconds: seconds, ...unobserved };
  expect(problemLength(incident as Incident)).toBe(text);
});

test.each([
  [null, null, "The incident closes when its alerts resolve."],
  ["2026-12-22T00:59:30Z", null, "Not known yet."],
  ["2026-12-22T00:50:00Z", null, "Unknown."],
  ["2026-12-22T00:59:30Z", "m2 was started.", "m2 was started."],
])("the resolution of an incident that ended at %s by %s", (ended_at, ended_by, text) => {
  expect(resolutionText({ ended_at, ended_by }, Date.parse("2026-12-22T01:00:00Z"))).toBe(text);
});
