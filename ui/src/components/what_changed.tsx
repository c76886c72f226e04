// What changed during an incident or planned work: who led, who was down, and some metrics.
import { type ReactNode, useMemo } from "react";
import { address } from "../address";
import { Axis, MarkLabels } from "../charts/axis";
import { chartOf } from "../charts/metrics";
import { Plot } from "../charts/plot";
import { largestOf, type Point, type Range, scaleOf } from "../charts/scale";
import { query } from "../data/client";
import { useEvents, useMembers } from "../data/cluster";
import { useHistory, type Window } from "../data/history";
import { useNow } from "../data/page";
import type { IncidentChart } from "../data/types";
import type { Times } from "../data/writes";
import { MARKED, type Mark, marksOf } from "../judge/events";
import { minute, parse } from "../text/time";
import { ChartName } from "./chart_name";
import { HistoryNote } from "./history_note";
import { Link } from "./link";
import { ROLE_LEGEND, RoleStrip } from "./role_strip";

// The axis of an open incident moves in steps, so that charts are not drawn every second.
const STEP = 10_000;
// A longer window is another request, so it grows in steps, too.
const GROWS_BY = 10 * 60_000;

const NONE: readonly Point[] = [];

interface StripProps {
  cluster: string;
  window: Window;
  range: Range;
  marks: readonly Mark[];
}

function Strip({ chart, tone, cluster, window, range, marks }: StripProps & { chart: IncidentChart; tone: string }) {
  const { name, unit, factor, text, tick } = chartOf(chart.metric);
  const series = useHistory(cluster, chart.metric, window, chart.member ?? "cluster");
  const lines = useMemo(() => {
    const points = chart.member === null ? series.cluster : ([...series.members.values()][0] ?? NONE);
    const scaled = points.map(([at, value]): Point => [at, value * factor]);
    return [{ name: chart.member ?? "Cluster", tone, points: scaled }];
  }, [series, chart.member, factor, tone]);
  const scale = useMemo(() => scaleOf(largestOf(lines.map((line) => line.points))), [lines]);
  return (
    <>
      <div>
        <ChartName name={name} unit={unit} lines={lines} text={text}>
          <b className={tone}>{name}</b>
          <span className="muted">{[unit, chart.member].filter(Boolean).join(", ")}</span>
        </ChartName>
      </div>
      <Plot {...{ range, marks, scale, lines }} gap={series.gap} tick={tick} />
    </>
  );
}

const TONES = ["m2", "m1"];

interface Props {
  cluster: string;
  /** All of the same time; not empty. */
  charts: readonly IncidentChart[];
  /** Lines through all charts, beside those of events. */
  marks: readonly Mark[];
  /** More about the same time. */
  children?: (times: Times, range: Range) => ReactNode;
}

export function WhatChanged({ cluster, charts, marks: own, children }: Props) {
  const now = useNow(STEP);
  const from = parse(charts[0]?.from) ?? now;
  const end = parse(charts[0]?.to);
  // The last minutes after the end may not have passed yet.
  const to = Math.min(end ?? now, now);
  const length = end === undefined ? Math.ceil((now - from) / GROWS_BY) * GROWS_BY : end - from;
  const window = useMemo((): Window => ({ length, end: end ?? null }), [length, end]);
  const range = useMemo(() => ({ from, to }), [from, to]);
  const members = useMembers(cluster).data?.members ?? [];
  const shown = { from: new Date(from).toISOString(), to: end === undefined ? null : new Date(end).toISOString() };
  const events = useEvents({ cluster, ...shown, type: MARKED, limit: 50 }).data?.events;
  const marks = useMemo(() => [...own, ...marksOf(events ?? [])], [own, events]);
  const common = { cluster, window, range, marks };
  return (
    <section>
      <div className="head">
        <h2>
          What changed <small>since {minute(from)}</small>
        </h2>
        <span className="note">{ROLE_LEGEND}</span>
        <Link className="push" href={query(address(cluster, "metrics"), shown)}>
          All metrics for this period
        </Link>
      </div>
      <div className="strips">
        <div className="who muted">Events</div>
        <MarkLabels range={range} marks={marks} />
        {members.map((member) => (
          <RoleStrip key={member.id_hex ?? member.name} id={member.id_hex ?? ""} label={member.name} {...common} />
        ))}
      </div>
      <div className="strips tall">
        {charts.map((chart, index) => (
          <Strip key={`${chart.metric} ${chart.member}`} chart={chart} tone={TONES[index] ?? ""} {...common} />
        ))}
      </div>
      <div className="strips">
        <div />
        <Axis range={range} />
      </div>
      <HistoryNote />
      {children?.(shown, range)}
    </section>
  );
}
