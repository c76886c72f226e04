// Metrics over time, from the history of the server. Without one, they begin when the page was opened.
import { useCallback, useEffect, useMemo, useState } from "react";
import { mergedSpread, type Point, type Range, type Spread } from "../charts/scale";
import { parse } from "../text/time";
import { Problem, query } from "./client";
import { serverClock } from "./clock";
import { useCurrentMetrics } from "./cluster";
import { useNow, useResource } from "./page";
import { useRights } from "./rights";
import type { CurrentMetrics, HistoryStatus, MetricHistory } from "./types";

export const HOUR = 3_600_000;

/** In place of a member. */
export const WHOLE_CLUSTER = "cluster";

export interface Series {
  /** By the member's id in hex: names can be equal or empty. */
  members: ReadonlyMap<string, readonly Point[]>;
  /** The value of the whole cluster. */
  cluster: readonly Point[];
  /** Of the samples behind the points, by the member's id or WHOLE_CLUSTER. */
  spreads?: ReadonlyMap<string, Spread | undefined>;
  /** Without a point for so long, nothing was seen. */
  gap: number;
  /** Why there are no points. */
  problem?: Error;
}

export type Histories = (metric: string) => Series;

/** Before the first answer. */
export const NO_SERIES: Series = { members: new Map(), cluster: [], gap: 1 };

const failed = new WeakMap<Error, Series>();

/** The same object for the same problem, so that charts are drawn once. */
function failedSeries(problem: Error): Series {
  const known = failed.get(problem) ?? { ...NO_SERIES, problem };
  failed.set(problem, known);
  return known;
}

/** A range that ends now moves on; one with an end does not change. */
export interface Window {
  /** Milliseconds. */
  length: number;
  /** Null: now. */
  end: number | null;
  /** The window ends so long before `end`, in milliseconds. */
  back?: number;
}

// A monitor that started recently has little history.
const LENGTHS = [HOUR / 12, HOUR / 4, HOUR, 6 * HOUR];

/** The part of the window that has data, in steps. */
export function lengthWithData({ length }: Window, series: Series, now: number): number {
  const first = Math.min(...[...series.members.values()].map((points) => points[0]?.[0] ?? Infinity));
  if (!Number.isFinite(first)) return length;
  return LENGTHS.find((each) => each < length && now - first <= each) ?? length;
}

export function rangeOf({ length, end }: Window, now: number): Range {
  const to = end ?? now;
  return { from: to - length, to };
}

const converted = new WeakMap<MetricHistory, Map<string, Series>>();

/** The same object for the same answer, so that charts are drawn once. */
function seriesOf(history: MetricHistory, metric: string): Series {
  const known = converted.get(history) ?? new Map<string, Series>();
  converted.set(history, known);
  const series = known.get(metric) ?? convert(history, metric);
  known.set(metric, series);
  return series;
}

type Step = [at: string, average: number, min: number, max: number, last: number, count: number];

// The average of a long step would hide a short outage.
const DRAWN_COLUMN: Record<string, 2 | 3> = { up: 2, state_code: 3 };

function convert(history: MetricHistory, metric: string): Series {
  const members = new Map<string, Point[]>();
  const spreads = new Map<string, Spread | undefined>();
  let cluster: Point[] = [];
  for (const each of history.series) {
    if ((each.metric ?? metric) !== metric) continue;
    const steps = (each.points as unknown as Step[]).filter(([, average]) => typeof average === "number");
    const points = steps.map((step): Point => [parse(step[0]) ?? 0, step[DRAWN_COLUMN[metric] ?? 1]]);
    const id = each.member_id === null ? null : each.member_id_hex;
    if (id === null) cluster = points;
    else members.set(id, points);
    const samples = steps.map(([, average, min, max, , count]) => ({ average, min, max, count }));
    spreads.set(id ?? WHOLE_CLUSTER, mergedSpread(samples));
  }
  return { members, cluster, spreads, gap: history.step_seconds * 2500 };
}

// The last hour of what this page has seen, for servers without a history.
const seen = new Map<string, CurrentMetrics[]>();

function remember(metrics: CurrentMetrics): void {
  const rows = seen.get(metrics.cluster) ?? [];
  if (rows.at(-1)?.timestamp === metrics.timestamp) return;
  const oldest = serverClock.now() - HOUR;
  seen.set(metrics.cluster, [...rows.filter((row) => (parse(row.timestamp) ?? 0) > oldest), metrics]);
}

function seenSeries(cluster: string, metric: string): Series {
  const members = new Map<string, Point[]>();
  const total: Point[] = [];
  for (const row of seen.get(cluster) ?? []) {
    const at = parse(row.timestamp) ?? 0;
    const value = row.totals[metric];
    if (value != null) total.push([at, value]);
    for (const member of row.members) {
      const own = member.metrics[metric];
      const id = member.id_hex ?? member.name;
      if (own != null) members.set(id, [...(members.get(id) ?? []), [at, own]]);
    }
  }
  return { members, cluster: total, gap: 35_000 };
}

const REFRESHES = 240;
const MIN_REFRESH = 20_000;
const MIN_REFRESH_OF_PAST = 60_000;

/** The API takes times, and durations before now. */
export function timesOf({ length, end, back = 0 }: Window): { from: string; to: string | null } {
  if (end === null) return { from: `${(length + back) / 1000}s`, to: back ? `${back / 1000}s` : null };
  const text = (time: number) => new Date(time).toISOString();
  return { from: text(end - back - length), to: text(end - back) };
}

const MAX_METRICS_PER_REQUEST = 16;

const batchOf = (group: readonly string[], index: number) =>
  group.slice(index * MAX_METRICS_PER_REQUEST, (index + 1) * MAX_METRICS_PER_REQUEST);
const batchIndex = (group: readonly string[], metric: string) =>
  Math.floor(group.indexOf(metric) / MAX_METRICS_PER_REQUEST);

const useStorage = (isAsked: boolean) =>
  useResource<HistoryStatus>(isAsked ? "/api/v1/history" : null, { every: 300_000, urgent: true });

/** Undefined: not known, as for a role that is limited to some clusters. */
export const useHistoryStatus = (): HistoryStatus | undefined => useStorage(useRights().may("read")).data;

/** Whether the monitor keeps a history; undefined: not known yet. */
function useIsKept(): boolean | undefined {
  const { known, may } = useRights();
  const { data, problem } = useStorage(may("read"));
  // Who may not ask may still read the history.
  return problem || (known && !may("read")) ? true : data?.kept;
}

/** The metrics of one request. */
function useBatch(
  cluster: string | null,
  metrics: readonly string[],
  window: Window,
  member: string | null,
): Histories {
  const isKept = useIsKept();
  const parameters = { cluster, metric: metrics.join(","), member, ...timesOf(window) };
  const path = isKept && cluster && metrics.length > 0 && query("/api/v1/metrics/history", parameters);
  const refresh = Math.max(window.back ? MIN_REFRESH_OF_PAST : MIN_REFRESH, window.length / REFRESHES);
  const every = window.end === null ? refresh : 0;
  const { data, problem } = useResource<MetricHistory>(path || null, { every });
  const isNotKept = isKept === false || (problem instanceof Problem && problem.status === 404);
  const current = useCurrentMetrics(isNotKept ? cluster : null).data;
  const [remembered, setRemembered] = useState<CurrentMetrics>();
  useEffect(() => {
    if (!current) return;
    remember(current);
    setRemembered(current);
  }, [current]);
  return useCallback(
    (metric) => {
      if (data) return seriesOf(data, metric);
      if (cluster && isNotKept && remembered) return seenSeries(cluster, metric);
      return problem && !isNotKept ? failedSeries(problem) : NO_SERIES;
    },
    [data, problem, cluster, isNotKept, remembered],
  );
}

/**
 * `cluster`: null requests nothing. `member`: an id, a name, "cluster", or null for all.
 * `group`: metrics that the screen shows together. They share their requests.
 */
export function useHistory(
  cluster: string | null,
  metric: string,
  window: Window,
  member: string | null = null,
  group: readonly string[] = [metric],
): Series {
  return useBatch(cluster, batchOf(group, batchIndex(group, metric)), window, member)(metric);
}

/** Up to 48 metrics, in three requests at most. `metrics` must keep its identity. */
export function useHistories(
  cluster: string,
  metrics: readonly string[],
  window: Window,
  member: string | null,
): Histories {
  const first = useBatch(cluster, batchOf(metrics, 0), window, member);
  const second = useBatch(cluster, batchOf(metrics, 1), window, member);
  const third = useBatch(cluster, batchOf(metrics, 2), window, member);
  return useCallback(
    (metric) => [first, second, third][batchIndex(metrics, metric)]?.(metric) ?? NO_SERIES,
    [first, second, third, metrics],
  );
}

/**
 * A live window, shortened to the part that has data. Charts must request this window, because the server chooses
 * the resolution by its length. `group` must contain "up".
 */
export function useFittedWindow(cluster: string | null, longest: Window, group: readonly string[] = ["up"]): Window {
  const { end } = longest;
  const up = useHistory(end === null ? cluster : null, "up", longest, null, group);
  const length = lengthWithData(longest, up, useNow(10_000));
  return useMemo(() => ({ length, end }), [length, end]);
}
