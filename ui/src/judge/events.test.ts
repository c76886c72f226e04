import { expect, test } from "vitest";
import type { Alert, Event } from "../data/types";
import { marksOf, rowsOf } from "./events";
import { headline } from "./testing";

const time = (minute: number) => `2026-12-08T14:${minute}:00Z`;
const event = (minute: number, type: string, subject = "m1", detail: object = {}) =>
  ({ at: time(minute), type, subject, severity: "critical", cluster: "prod", text: "As logged.", detail }) as Event;
const fired = (minute: number) => event(minute, "alert_firing", "AlarmNospace", { alert_id: "a" });
const ended = (from: number, to?: number) =>
  ({
    id: "a",
    pending_since: time(from),
    resolved_at: to ? time(to) : null,
    headline: headline("The database was full.", "ok"),
  }) as Alert;

test.each<[string, Event[], Alert[] | undefined, string]>([
  ["a firing alert", [fired(20)], [], "As logged."],
  ["an alert that waits to resolve", [fired(20)], [ended(19)], "The database was full."],
  ["a resolved alert", [fired(20)], [ended(20, 25)], "The database was full."],
  [
    "a member that was down",
    [fired(20)],
    [{ ...ended(20, 25), subject: "m2", headline: headline("One member was down.", "ok") }],
    "m2 was down.",
  ],
  ["an alert that fires again", [fired(30)], [ended(19, 25)], "As logged."],
  [
    "a member that is back",
    [event(21, "member_up"), event(20, "member_down")],
    [],
    "m1 stopped responding to this monitor.",
  ],
  ["a member that is still down", [event(21, "member_up", "m2"), event(20, "member_down")], [], "As logged."],
  ["a lost leader", [event(21, "leader_changed"), event(20, "leader_lost")], [], "The cluster had no leader."],
  ["a cleared alarm", [event(21, "alarm_cleared", "m3"), event(20, "alarm_raised")], [], "An alarm was raised on m1."],
  ["the whole log", [event(21, "member_up"), event(20, "member_down")], undefined, "As logged."],
])("the tense of %s", (_, events, alerts, text) => {
  const isPast = text !== "As logged.";
  expect(rowsOf(events, alerts).at(-1)).toMatchObject({ text, isPast, tone: isPast ? "info" : "crit" });
});

test("a late delivery and the first failure before it have rows of their own", () => {
  const attempt = (minute: number, outcome: string) =>
    event(minute, `notification_${outcome}`, "webhook", { alert_ids: ["a"] });
  const rowsAt = (events: Event[]) => rowsOf(events, []).map(({ at }) => at);
  const late = [attempt(23, "delivered"), attempt(22, "retry"), attempt(21, "retry"), fired(20)];
  expect(rowsAt(late)).toEqual([23, 21, 20].map(time));
  expect(rowsOf(late)).toHaveLength(4);
  expect(rowsAt([attempt(20, "delivered"), fired(20)])).toEqual([time(20)]);
});

test("a member that is back after a restart has one row", () => {
  const events = [event(21, "member_restarted"), event(21, "member_up"), event(21, "member_restarted", "m2")];
  expect(rowsOf(events, [])).toHaveLength(2);
  expect(rowsOf(events)).toHaveLength(3);
});

test("a delivery says what the news was, and not the state of its group", () => {
  const sent = event(21, "notification_delivered", "slack", { rule: "QuorumLost", subject: "", news: "resolved" });
  expect(rowsOf([sent])[0]?.text).toBe("slack was notified that QuorumLost is resolved.");
});

test("a benchmark is marked at its start", () => {
  const [mark] = marksOf([event(21, "benchmark_ended", "write", { started_at: time(20) })]);
  expect(mark?.at).toBe(Date.parse(time(20)));
});

test("a benchmark whose start is unknown is marked as ended", () => {
  expect(marksOf([event(21, "benchmark_ended")])).toMatchObject([
    { at: Date.parse(time(21)), text: "benchmark ended" },
  ]);
});

test("a member is marked where it went down, and not again before it is back", () => {
  const events = ["member_down", "member_up", "member_down", "member_down"].map((type, age) => event(40 - age, type));
  expect(marksOf(events).map(({ at }) => at)).toEqual([40, 37].map((minute) => Date.parse(time(minute))));
});
