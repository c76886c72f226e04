import { expect, test } from "vitest";
import type { Headline, Incident } from "../data/types";
import { monthsOf, openGroupsOf } from "./incident_list";

const incident = (cluster: string, tone: Headline["tone"], started: string, unavailable: number | null = 0) =>
  ({
    cluster,
    headline: { tone },
    started_at: started,
    ended_at: started,
    unavailable_seconds: unavailable,
  }) as Incident;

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
  // The worst problem of each has ended, such as a lost quorum. A member may still be down.
  const of = (severity: string, isActive: boolean) =>
    ({ severity, recovered_after_seconds: 40, has_active_problem: isActive }) as Incident;
  const groups = openGroupsOf([of("critical", false), of("warning", true), of("critical", true), of("info", true)]);
  expect(groups.map(([title, { length }]) => `${title} ${length}`)).toEqual([
    "Open 2",
    "Informational 1",
    "Ended, alerts not yet resolved 1",
  ]);
});
