// What changed during an incident or planned work: who led, who was down, and some metrics.
import { useMemo } from "react";
import { address } from "../address";
import { Axis, MarkLabels } from "../charts/axis";
import { chartOf } from "../charts/metrics";
import { Plot } from "../charts/plot";
import { largestOf, type Point, type Range, scaleOf } from "../charts/scale";
import { Tenure } from "../charts/tenure";
import { query } from "../data/client";
import { useEvents, useMembers } from "../data/cluster";
import { type Series, useHistory, type Window } from "../data/history";
import { useNow } from "../data/page";
import type { IncidentChart, Member } from "../data/types";
import { MARKED, type Mark, marksOf } from "../judge/events";
import { minute, parse } from "../text/time";
import { ChartName } from "./chart_name";
import { Link } from "./link";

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

function Role({ member, up, leads, range, marks }: Omit<StripProps, "cluster" | "window"> & RoleProps) {
  const id = member.id_hex ?? "";
  return (
    <>
      <div className="who">{member.name}</div>
      <Tenure
        {...{ range, marks }}
        up={up.members.get(id) ?? NONE}
        leads={leads.members.get(id) ?? NONE}
        gap={up.gap}
      />
    </>
  );
}
interface RoleProps {
  member: Member;
  up: Series;
  leads: Series;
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
}

export function WhatChanged({ cluster, charts, marks: own }: Props) {
  const now = useNow(STEP);
  const from = parse(charts[0]?.from) ?? now;
  const end = parse(charts[0]?.to);
  // The last minutes after the end may not have passed yet.
  const to = Math.min(end ?? now, now);
  const length = end === undefined ? Math.ceil((now - from) / GROWS_BY) * GROWS_BY : end - from;
  const window = useMemo((): Window => ({ length, end: end ?? null }), [length, end]);
  const range = useMemo(() => ({ from, to }), [from, to]);
  const members = useMembers(cluster).data?.members ?? [];
  const up = useHistory(cluster, "up", window);
  const leads = useHistory(cluster, "is_leader", window);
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
        <span className="note">thick: leader · thin: follower · dotted: down</span>
        <Link className="push" href={query(address(cluster, "metrics"), shown)}>
          All metrics for this period
        </Link>
      </div>
      <div className="strips">
        <div className="who muted">Events</div>
        <MarkLabels range={range} marks={marks} />
        {members.map((member) => (
          <Role key={member.id_hex ?? member.name} {...{ member, up, leads, range, marks }} />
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
    </section>
  );
}
