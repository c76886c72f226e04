import { expect, test } from "vitest";
import { foldChanges } from "./alert_history";
import { alertOf } from "./testing";

const change = (at: string, rule: string, subject: string, began: string) => ({
  what: "resolved",
  at: `2027-01-04T${at}:00Z`,
  alert: alertOf({
    id: rule + subject,
    summary: rule + subject,
    rule,
    subject,
    pending_since: `2027-01-04T${began}:00Z`,
  }),
});

test("simultaneous changes of a rule are one row, led by the alert that began first", () => {
  const rows = foldChanges([
    change("19:55", "AlarmNospace", "m3", "19:54"),
    change("19:55", "QuotaSteps", "m3", "19:52"),
    change("19:55", "AlarmNospace", "m2", "19:53"),
    change("19:40", "AlarmNospace", "m1", "19:30"),
  ]);
  expect(rows.map(({ alert, alerts }) => [alert.rule, alert.subject, alerts.length])).toEqual([
    ["AlarmNospace", "m2", 2],
    ["QuotaSteps", "m3", 1],
    ["AlarmNospace", "m1", 1],
  ]);
});

test.each([
  ["pending alerts are left out", ["19:55 firing A", "19:54 pending A", "19:53 pending B"], ["19:55 firing A"]],
  ["one sentence is one row", ["19:56 firing B", "19:55 firing A"], ["19:55 firing B A"]],
  ["but not an hour later", ["20:55 firing B", "19:55 firing A"], ["20:55 firing B", "19:55 firing A"]],
  [
    "a problem that returns has new rows",
    ["19:57 firing B", "19:56 resolved A", "19:55 firing A"],
    ["19:57 firing B", "19:56 resolved A", "19:55 firing A"],
  ],
])("%s", (_, texts, expected) => {
  const changes = texts
    .map((text) => text.split(" "))
    .map(([at, what = "", rule = ""]) => ({
      what,
      at: `2027-01-04T${at}:00Z`,
      alert: alertOf({ id: rule, rule, summary: "The cluster is down." }),
    }));
  const rows = foldChanges(changes).map(({ at, what, alerts }) => [
    at.slice(11, 16),
    what,
    ...alerts.map(({ id }) => id),
  ]);
  expect(rows.map((row) => row.join(" "))).toEqual(expected);
});
