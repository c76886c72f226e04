import { expect, test } from "vitest";
import type { Alert, Silence } from "../data/types";
import { minute } from "../text/time";
import {
  activeOn,
  groupSilences,
  matchersOf,
  matchText,
  mutes,
  mutesCritical,
  scopeOf,
  scopeText,
  silencedText,
  silencesOf,
  withLabel,
} from "./silence";
import { alertOf } from "./testing";

test.each([
  ["infra3", ["rule=FsyncSlow", "cluster=prod-eu", "subject=infra3"]],
  ["", ["rule=FsyncSlow", "cluster=prod-eu"]],
  ['a "b" \\ c', ["rule=FsyncSlow", "cluster=prod-eu", 'subject="a \\"b\\" \\\\ c"']],
])("the matchers of an alert about %j", (subject, matchers) => {
  expect(matchersOf(alertOf({ rule: "FsyncSlow", subject }))).toEqual(matchers);
});

test.each([
  ["NoLeader", ["cluster=prod", "rule=NoLeader"]],
  ["", ["cluster=prod"]],
])("choosing the rule %j replaces its matchers", (rule, matchers) => {
  expect(withLabel(["rule=~Fsync.*", "cluster=prod"], "rule", rule)).toEqual(matchers);
});

test.each([
  [["FsyncSlow m1"], ["rule=FsyncSlow cluster=prod subject=m1"]],
  [
    ["QuorumLost", "MemberUnreachable m3", "AvailableNodes", "MemberUnreachable m2"],
    ['rule=~"QuorumLost|MemberUnreachable|AvailableNodes" cluster=prod subject=~"|m2|m3"'],
  ],
  [
    ["MemberUnreachable m3", "HighLatency m1"],
    ["rule=MemberUnreachable cluster=prod subject=m3", "rule=HighLatency cluster=prod subject=m1"],
  ],
  [["FsyncSlow a.b", "FsyncSlow c|d"], [String.raw`rule=FsyncSlow cluster=prod subject=~"a\\.b|c\\|d"`]],
])("the silences of %j match all of them, and no other pair of rule and member", (texts, silences) => {
  const alerts = texts
    .map((text) => text.split(" "))
    .map(([rule = "", subject = ""]) => ({ cluster: "prod", rule, subject }));
  expect(silencesOf(alerts).map((matchers) => matchers.join(" "))).toEqual(silences);
});

test.each([
  ['rule="QuorumLost"', true],
  ['cluster="prod"', true],
  ['cluster="test"', false],
  ['cluster!="prod"', false],
  ['cluster=~"pro"', false],
  ['cluster=~"test|pro.*"', true],
  ['cluster!~"test"', true],
  ['cluster=~"(?i)PROD"', true],
])("a silence with %s can mute prod: %s", (matcher, can) => {
  const silences = ["active", "pending", "expired"].map((state) => ({ state, matchers: [matcher] }) as Silence);
  expect(activeOn("prod", silences)).toHaveLength(can ? 1 : 0);
});

const NOON = new Date(2026, 5, 1, 12).getTime();
const later = (hours: number) => NOON + hours * 3_600_000;
const SILENCES = ["ann", "ben"].map(
  (name, index) => ({ id: name, created_by: name, ends_at: new Date(later(index + 1)).toISOString() }) as Silence,
);

test.each<[Partial<Alert>[], string | undefined]>([
  [[], undefined],
  [[{ muted_by: "silence ben" }], `Silenced by ben until ${minute(later(2))}`],
  [[{ muted_by: "silence ben" }, { muted_by: "silence ann" }], `Silenced by ann and ben until ${minute(later(1))}`],
  [[{ muted_by: "silence ann" }, { severity: "info" }], `Silenced by ann until ${minute(later(1))}`],
  [[{ muted_by: "silence ann" }, {}], undefined],
  [[{ muted_by: "mute time night" }], undefined],
])("an incident with the alerts %j reads %s", (alerts, text) => {
  const firing = alerts.map((alert) => alertOf({ severity: "warning", ...alert }));
  expect(silencedText(firing, SILENCES, NOON)).toBe(text);
});

test("the form never matches more alerts than are firing", () => {
  const firing = [alertOf({ id: "a" }), alertOf({ id: "b" })];
  expect(matchText(["a"], firing)).toBe("1 of 2 alerts");
  expect(matchText(["a", "b", "c"], firing)).toBe("3 alerts");
  expect(matchText([], undefined)).toBe("0 alerts");
});

test("the form warns of a critical alert only while its problem lasts", () => {
  const alert = alertOf({ id: "a", severity: "critical" });
  expect(mutesCritical(["a"], [alert])).toBe(true);
  expect(mutesCritical(["b"], [alert])).toBe(false);
  expect(mutesCritical(["a"], [{ ...alert, problem_ended_at: "2026-06-01T12:00:00Z" }])).toBe(false);
});

test.each([
  [['alertname="FdHigh"', 'cluster="prod"'], "FdHigh in prod", []],
  [['alertname=~"A|B"', "cluster=prod", 'subject=~"|m2|prod"'], "A and B on m2 in prod", []],
  [[String.raw`subject=~"a\\.b|c\\|d"`], "Alerts on a.b and c|d in any cluster", []],
  [['alertname=~"Fsync.*"', 'team="a"'], "Alerts in any cluster", ['rule=~"Fsync.*"', 'team="a"']],
  [['alertname!="A"', 'subject=""'], "Alerts in any cluster", ['rule!="A"', 'subject=""']],
])("the matchers %j in words", (matchers, text, others) => {
  expect([scopeText(scopeOf(matchers)), scopeOf(matchers).others]).toEqual([text, others]);
});

test.each<[Partial<Silence>, number]>([
  [{}, 1],
  [{ starts_at: "10:01" }, 2],
  [{ comment: "other" }, 2],
  [{ created_by: "ben" }, 2],
  [{ state: "expired" }, 2],
  [{ matchers: ['cluster="test"'] }, 2],
])("two silences that differ in %j are %i for a person", (changes, number) => {
  const first = { state: "active", starts_at: "10:00", ends_at: "14:00", matchers: ['cluster="prod"'] } as Silence;
  expect(groupSilences([first, { ...first, ...changes }])).toHaveLength(number);
});

test.each([
  [['alertname="FdHigh"', 'subject=~"|m1"'], true],
  [['alertname="FdHigh"', 'subject="m2"'], false],
  [['alertname="FdHigh"', 'team="other"'], false],
])("a silence with %j mutes a pending alert of m1: %s", (matchers, isMuted) => {
  const alert = alertOf({ state: "pending", rule: "FdHigh", subject: "m1" });
  expect(mutes([{ id: "a", state: "active", matchers } as Silence], alert)).toBe(isMuted);
});
