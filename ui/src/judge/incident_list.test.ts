import { expect, test } from "vitest";
import type { Headline, Incident } from "../data/types";
import { byUrgency, monthsOf, openGroupsOf } from "./incident_list";

const incident = (cluster: string, tone: Headline["tone"], started: string, unavailable: number | null = 0) =>
  ({
    cluster,
    headline: { tone },
    started_at: started,
    ended_at: started,
    unavailable_seconds: unavailable,
  }) as Incident;

test("the worst is first, then the oldest, then the name", () => {
  const rows = [
    { ...incident("info", "warning", "2026-11-01"), severity: "info" as const },
    incident("c10", "warning", "2026-12-02"),
    incident("c9", "warning", "2026-12-02"),
    incident("old", "warning", "2026-12-01"),
    incident("gone", "unknown", "2026-12-05", null),
    incident("slow", "critical", "2026-12-03"),
    incident("down", "critical", "2026-12-04", 60),
  ];
  expect(rows.sort(byUrgency).map((row) => row.cluster)).toEqual(["down", "slow", "gone", "old", "c9", "c10", "info"]);
});

test("ended incidents are grouped by month", () => {
  const rows = [
    incident("a", "ok", "2026-12-21", 48),
    incident("b", "ok", "2026-12-02", null),
    incident("c", "ok", "2026-11-30", 4),
  ];
  const months = monthsOf(rows, (time) => new Date(time).toISOString().slice(0, 7));
  expect(months.map((month) => [month.incidents.length, month.unavailable])).toEqual([
    [2, 48],
    [1, 4],
  ]);
});

test("only the incidents that the bar counts are listed as open", () => {
  const of = (severity: string, recovered: number | null) =>
    ({ severity, recovered_after_seconds: recovered }) as Incident;
  const groups = openGroupsOf([of("critical", 40), of("warning", null), of("critical", null), of("info", null)]);
  expect(groups.map(([title, { length }]) => `${title} ${length}`)).toEqual([
    "Open 2",
    "Informational 1",
    "Ended, alerts not yet resolved 1",
  ]);
});
