import { expect, test } from "vitest";
import { foldChanges } from "./alert_history";
import { alertOf } from "./testing";

const change = (at: string, rule: string, subject: string, began: string) => ({
  what: "resolved",
  at: `2027-01-04T${at}:00Z`,
  alert: alertOf({ rule, subject, pending_since: `2027-01-04T${began}:00Z` }),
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
