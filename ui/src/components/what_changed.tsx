// What changed during an incident or planned work: who led, who was down, and some metrics.
import { type ReactNode, useMemo } from "react";
import { address } from "../address";
import { Axis, MarkLabels } from "../charts/axis";
import { useLimitedScale } from "../charts/limited_scale";
import { chartOf, memberTone } from "../charts/metrics";
import { Plot } from "../charts/plot";
import { largestOf, type Point, type Range, scaleOf } from "../charts/scale";
import { query } from "../data/client";
import { useEvents, useMembers } from "../data/cluster";
import { NO_SERIES, type Series, useHistory, WHOLE_CLUSTER, type Window } from "../data/history";
import { useNow } from "../data/page";
import type { IncidentChart } from "../data/types";
import { MARKED, type Mark, marksOf } from "../judge/events";
import { minute, parse } from "../text/time";
import { ChartName } from "./chart_name";
import { ChartState } from "./chart_state";
import { type Column, useColumns } from "./columns";
import { HistoryNote } from "./history_note";
import { Link } from "./link";
import { ROLE_LEGEND, ROLE_METRICS, RoleStrip } from "./role_strip";

// The axis of an open incident moves in steps, so that charts are not drawn every second.
const STEP = 10_000;
// A longer window is another request, so it grows in steps, too.
const GROWS_BY = 10 * 60_000;

const NONE: readonly Point[] = [];

type Drawn = Pick<IncidentChart, "member" | "by_member">;

/** `factor`: from the unit of the API. A member has the same colour as on the Metrics page. */
export function linesOf({ member, by_member }: Drawn, series: Series, columns: readonly Column[], factor: number) {
  const line = (name: string, tone: string, points = NONE) => ({
    name,
    tone,
    points: points.map(([at, value]): Point => [at, value * factor]),
  });
  if (member !== null) return [line(member, "", [...series.members.values()][0])];
  if (!by_member) return [line("Cluster", "", series.cluster)];
  const removed = [...series.members.keys()].filter((id) => !columns.some((column) => column.id === id));
  return [...columns, ...removed.map((id) => ({ id, name: id }))]
    .map(({ id, name }, index) => line(name, memberTone(index), series.members.get(id)))
    .filter(({ points }) => points.length > 0);
}

/** The monitor may have started within the range. */
export function startOfData({ members }: Series, { from, to }: Range): number {
  const first = Math.min(...[...members.values()].map((points) => points[0]?.[0] ?? Infinity));
  return first > from && first < to ? first : from;
}

interface StripProps {
  chart: IncidentChart;
  cluster: string;
  columns: readonly Column[];
  window: Window;
  range: Range;
  marks: readonly Mark[];
}

function Strip({ chart, cluster, columns, window, range, marks }: StripProps) {
  const { metric, member, by_member } = chart;
  const { name, unit, factor, text, tick } = chartOf(metric);
  const series = useHistory(cluster, metric, window, by_member ? null : (member ?? WHOLE_CLUSTER));
  const lines = useMemo(
    () => linesOf({ member, by_member }, series, columns, factor),
    [member, by_member, series, columns, factor],
  );
  const quotas = useHistory(metric === "db_size_bytes" ? cluster : null, "db_quota_bytes", window, WHOLE_CLUSTER);
  const quota = quotas.cluster.at(-1)?.[1];
  const limited = useLimitedScale(cluster, { metric, factor }, lines);
  const limits = quota ? [{ at: quota, text: `quota ${text(quota)}` }] : limited.limits;
  const scale = quota ? scaleOf(largestOf(lines.map(({ points }) => points)), [quota]) : limited.scale;
  const isEmpty = series !== NO_SERIES && lines.every(({ points }) => points.length === 0);
  return (
    <>
      <div>
        <ChartName name={name} unit={unit} lines={lines} text={text}>
          <b>{name}</b>
          <span className="muted">{[unit, member, isEmpty && "no data"].filter(Boolean).join(", ")}</span>
          {by_member && (
            <span className="member-key">
              {lines.map((line) => (
                <span key={line.name}>
                  <i className={`swatch ${line.tone}`} />
                  {line.name}
                </span>
              ))}
            </span>
          )}
        </ChartName>
      </div>
      <Plot {...{ range, marks, scale, lines, limits }} gap={series.gap} tick={tick} />
    </>
  );
}

interface Props {
  cluster: string;
  /** All of the same time; not empty. */
  charts: readonly IncidentChart[];
  /** Lines through all charts, beside those of events. */
  marks: readonly Mark[];
  /** More about the same time. */
  children?: (range: Range) => ReactNode;
}

export function WhatChanged({ cluster, charts, marks: own, children }: Props) {
  const now = useNow(STEP);
  const from = parse(charts[0]?.from) ?? now;
  const end = parse(charts[0]?.to);
  // The last minutes after the end may not have passed yet.
  const to = Math.min(end ?? now, now);
  const length = end === undefined ? Math.ceil((now - from) / GROWS_BY) * GROWS_BY : end - from;
  const window = useMemo((): Window => ({ length, end: end ?? null }), [length, end]);
  const up = useHistory(cluster, "up", window, null, ROLE_METRICS);
  const start = startOfData(up, { from, to });
  const range = useMemo(() => ({ from: start, to }), [start, to]);
  const columns = useColumns(useMembers(cluster).data?.members);
  const shown = { from: new Date(from).toISOString(), to: end === undefined ? null : new Date(end).toISOString() };
  const events = useEvents({ cluster, ...shown, type: MARKED, limit: 50 }).data?.events;
  const marks = useMemo(() => [...own, ...marksOf(events ?? [])], [own, events]);
  const common = { cluster, window, range, marks };
  return (
    <section>
      <div className="head">
        <h2>
          What changed <small>since {minute(start)}</small>
        </h2>
        <ChartState of={up}>{ROLE_LEGEND}</ChartState>
        <Link className="push" href={query(address(cluster, "metrics"), shown)}>
          All metrics for this period
        </Link>
      </div>
      <div className="strips">
        <div className="who muted">Events</div>
        <MarkLabels range={range} marks={marks} />
        {columns.map(({ id, name }) => (
          <RoleStrip key={id || name} id={id} label={name} {...common} />
        ))}
      </div>
      <div className="strips tall">
        {charts.map((chart) => (
          <Strip key={`${chart.metric} ${chart.member}`} chart={chart} columns={columns} {...common} />
        ))}
      </div>
      <div className="strips">
        <div />
        <Axis range={range} />
      </div>
      <HistoryNote />
      {children?.(range)}
    </section>
  );
}
