// The last hour of a cluster on one time axis: who led, who was down, and what load, failures, latency and disks did.
import { memo, type ReactNode, useMemo } from "react";
import { address } from "../address";
import { Axis, MarkLabels } from "../charts/axis";
import { useLimitedScale } from "../charts/limited_scale";
import { type Limit, Plot } from "../charts/plot";
import { largestOf, type Point, type Range, scaleOf } from "../charts/scale";
import { AboveLimit } from "../components/above_limit";
import { ChartName } from "../components/chart_name";
import { ChartState } from "../components/chart_state";
import type { Column } from "../components/columns";
import { HistoryNote } from "../components/history_note";
import { Link } from "../components/link";
import { ROLE_LEGEND, ROLE_METRICS, RoleStrip } from "../components/role_strip";
import { UnusualText } from "../components/unusual";
import { useUnusualOf, useUnusualValues } from "../data/anomalies";
import { query } from "../data/client";
import { useEvents } from "../data/cluster";
import { HOUR, type Series, timesOf, useFittedWindow, useHistory } from "../data/history";
import { MINUTE, useNow } from "../data/page";
import type { CurrentMetrics, UnusualValue } from "../data/types";
import { MARKED, type Mark, marksOf } from "../judge/events";
import { failedRatio, failedShare, failingText, rejectedRates } from "../judge/failed_requests";
import { quantileOf } from "../judge/latency";
import { exceededBy } from "../judge/limits";
import { valuesAt } from "../judge/past_state";
import { digits, milliseconds, size, wholeRate } from "../text/units";
import { type Windows, windowText } from "../text/window";

const OF_CLUSTER = [
  "read_requests_per_second",
  "write_requests_per_second",
  "error_ratio",
  "rejected_ratio",
  "probe_read_p50_seconds",
  "probe_read_p99_seconds",
  "wal_fsync_p99_seconds",
  "db_size_bytes",
];
// The axis moves in steps, so that charts are not drawn every second.
const STEP = 10_000;

interface StripProps {
  range: Range;
  marks: readonly Mark[];
  /** What stands beside the strip. */
  children: ReactNode;
}

function Load({ range, marks, reads, writes, children }: StripProps & { reads: Series; writes: Series }) {
  const lines = useMemo(
    () => [
      { name: "Reads", tone: "m1", points: reads.cluster },
      { name: "Writes", tone: "m2", points: writes.cluster },
    ],
    [reads, writes],
  );
  const scale = useMemo(() => scaleOf(largestOf(lines.map((line) => line.points))), [lines]);
  return (
    <>
      <div>
        <ChartName name="Requests" unit="per second" lines={lines} text={digits}>
          {children}
        </ChartName>
      </div>
      <Plot {...{ range, marks, scale, lines }} gap={reads.gap} />
    </>
  );
}

interface FailuresProps extends StripProps {
  cluster: string;
  series: Series;
  rejected: Series;
}

const hasRejections = ({ cluster }: Series) => cluster.some(([, ratio]) => ratio > 0);

function Failures({ cluster, range, marks, series, rejected, children }: FailuresProps) {
  const lines = useMemo(() => {
    const inPercent = ({ cluster: points }: Series) => points.map(([at, ratio]): Point => [at, 100 * ratio]);
    const failed = { name: "Failed", tone: "", points: inPercent(series) };
    return hasRejections(rejected) ? [{ name: "Rejected", tone: "m2", points: inPercent(rejected) }, failed] : [failed];
  }, [series, rejected]);
  const { scale, limits } = useLimitedScale(cluster, { metric: "error_ratio", factor: 100 }, lines);
  return (
    <>
      <div>
        <ChartName name="Failed requests" unit="%" lines={lines} text={digits}>
          {children}
        </ChartName>
      </div>
      <Plot {...{ range, marks, scale, lines, limits }} gap={series.gap} />
    </>
  );
}

const NO_LIMITS: Limit[] = [];

interface LatencyProps extends StripProps {
  cluster: string;
  name: string;
  metric: string;
  series: Series;
  /** Drawn behind a median, which would hide earlier stalls. */
  tail?: Series | undefined;
  unusual: readonly UnusualValue[];
}

function Latency({ cluster, range, marks, name, metric, series, tail, unusual, children }: LatencyProps) {
  const strange = useUnusualOf(unusual, metric);
  const lines = useMemo(() => {
    const inMs = ({ cluster: points }: Series) => points.map(([at, value]): Point => [at, value * 1000]);
    const own = { name: "Cluster", tone: "", points: inMs(series) };
    return tail?.cluster.length ? [{ name: "p99", tone: "soft", points: inMs(tail) }, own] : [own];
  }, [series, tail]);
  const { scale, limits } = useLimitedScale(cluster, { metric, factor: 1000 }, lines);
  return (
    <>
      <div>
        <ChartName name={name} unit="ms" lines={lines} text={digits}>
          {children}
          <UnusualText values={strange} hidden />
        </ChartName>
      </div>
      <Plot {...{ range, marks, scale, lines, limits }} unusual={strange} gap={series.gap} />
    </>
  );
}

const sizeTick = (bytes: number) => size(bytes, 2);

function Database({ range, marks, series, quota, children }: StripProps & { series: Series; quota: number | null }) {
  const lines = useMemo(() => [{ name: "Largest member", tone: "", points: series.cluster }], [series]);
  const limits = useMemo(() => (quota === null ? NO_LIMITS : [{ at: quota, text: "quota" }]), [quota]);
  const scale = useMemo(() => scaleOf(largestOf([series.cluster]), quota === null ? [] : [quota]), [series, quota]);
  return (
    <>
      <div>
        <ChartName name="Database" unit="" lines={lines} text={size}>
          {children}
        </ChartName>
      </div>
      <Plot {...{ range, marks, scale, lines, limits }} gap={series.gap} filled tick={sizeTick} />
    </>
  );
}

/** "started, last 30 s". A narrow column breaks the line before the window, not inside it. */
function Caption({ text, metric, windows }: { text: string; metric: string; windows: Windows | undefined }) {
  const window = windowText(metric, windows);
  return (
    <span className="muted">
      {text}
      {window && ", "}
      <span className="unbroken">{window}</span>
    </span>
  );
}

const FAILING = <span className="crit">are failing</span>;

interface Props {
  cluster: string;
  members: readonly Column[];
  /** The newest values; undefined: not known, or the time is not now. */
  metrics: CurrentMetrics | undefined;
  /** Of the hour; null: now. */
  end?: number | null;
}

/** The newest values, or those at the end of the hour. */
function totalsOf(metrics: CurrentMetrics | undefined, end: number | null, series: Record<string, Series>) {
  if (end === null) return metrics?.totals ?? {};
  const all = Object.entries(series);
  const lines = Object.fromEntries(all.map(([metric, { cluster }]) => [metric, cluster]));
  return valuesAt(lines, end, 2 * Math.max(...all.map(([, { gap }]) => gap)));
}

export const LastHour = memo(function LastHour({ cluster, members, metrics, end = null }: Props) {
  const latest = useNow(STEP);
  const now = end ?? latest;
  const window = useFittedWindow(cluster, { length: HOUR, end }, ROLE_METRICS);
  const events = useEvents({ cluster, ...timesOf(window), type: MARKED, limit: 50 }).data?.events;
  const marks = useMemo(() => marksOf(events ?? []), [events]);
  const unusual = useUnusualValues(cluster, window);
  const up = useHistory(cluster, "up", window, null, ROLE_METRICS);
  const reads = useHistory(cluster, "read_requests_per_second", window, "cluster", OF_CLUSTER);
  const writes = useHistory(cluster, "write_requests_per_second", window, "cluster", OF_CLUSTER);
  const failures = useHistory(cluster, "error_ratio", window, "cluster", OF_CLUSTER);
  const rejected = useHistory(cluster, "rejected_ratio", window, "cluster", OF_CLUSTER);
  const probe = useHistory(cluster, "probe_read_p99_seconds", window, "cluster", OF_CLUSTER);
  const median = useHistory(cluster, "probe_read_p50_seconds", window, "cluster", OF_CLUSTER);
  const fsync = useHistory(cluster, "wal_fsync_p99_seconds", window, "cluster", OF_CLUSTER);
  const database = useHistory(cluster, "db_size_bytes", window, "cluster", OF_CLUSTER);
  const totals = totalsOf(metrics, end, {
    read_requests_per_second: reads,
    write_requests_per_second: writes,
    error_ratio: failures,
    rejected_ratio: rejected,
    probe_read_p50_seconds: median,
    probe_read_p99_seconds: probe,
    wal_fsync_p99_seconds: fsync,
    db_size_bytes: database,
  });
  const { length } = window;
  const range = useMemo(() => ({ from: now - length, to: now }), [now, length]);
  const marked = (metric: string, text: string) => <AboveLimit limit={exceededBy(metrics, metric)}>{text}</AboveLimit>;
  const { failing, windows } = metrics ?? {};
  const read = quantileOf("probe_read", [totals]);
  const isMedian = read.name === "median";
  const common = { range, marks };
  const title = length === HOUR ? "Last hour" : `Last ${length / MINUTE} minutes`;
  return (
    <>
      <div className="head">
        <h2>{end === null ? title : "Preceding hour"}</h2>
        <ChartState of={up}>{ROLE_LEGEND}</ChartState>
        <Link className="push" href={query(address(cluster, "metrics"), end === null ? {} : timesOf(window))}>
          All metrics
        </Link>
      </div>
      <div className="strips">
        <div className="who muted">Events</div>
        <MarkLabels {...common} />
        {members.map(({ id, name }) => (
          <RoleStrip key={id} label={name} {...{ cluster, id, window }} {...common} />
        ))}
      </div>
      <div className="strips tall">
        <Load {...common} reads={reads} writes={writes}>
          <b className="m1">
            {failing?.reads ? <>Reads {FAILING}</> : `${wholeRate(totals.read_requests_per_second)} reads/s`}
          </b>
          <b className="m2">
            {failing?.writes ? <>Writes {FAILING}</> : `${wholeRate(totals.write_requests_per_second)} writes/s`}
          </b>
          {failing?.writes ? (
            <span className="muted">chart: attempts/s</span>
          ) : (
            <Caption text="started" metric="requests_per_second" windows={windows} />
          )}
        </Load>
        <Failures {...common} cluster={cluster} series={failures} rejected={rejected}>
          <b>{marked("error_ratio", failedShare(metrics ? failedRatio(metrics) : totals.error_ratio))} failed</b>
          {totals.rejected_ratio && metrics?.rejections_matter !== false ? (
            <b className="m2" title={metrics && rejectedRates(metrics).join("\n")}>
              {failedShare(totals.rejected_ratio)} rejected
            </b>
          ) : (
            hasRejections(rejected) && <b className="m2">some rejected earlier</b>
          )}
          <Caption text={failingText(metrics)} metric="error_ratio" windows={windows} />
        </Failures>
        <Latency
          {...common}
          cluster={cluster}
          name={`Read latency, ${read.name}`}
          metric={read.metric}
          series={isMedian ? median : probe}
          tail={isMedian ? probe : undefined}
          unusual={unusual}
        >
          <b>{marked("probe_read_p50_seconds", milliseconds(totals[read.metric]))} ms read</b>
          <Caption text={`${read.name}, probe`} metric={read.metric} windows={windows} />
          {isMedian && (
            <span className="muted window">{probe.cluster.length > 0 ? "grey: p99" : "too few probes for p99"}</span>
          )}
        </Latency>
        <Latency
          {...common}
          cluster={cluster}
          name="WAL fsync, p99"
          metric="wal_fsync_p99_seconds"
          series={fsync}
          unusual={unusual}
        >
          <b>{marked("wal_fsync_p99_seconds", milliseconds(totals.wal_fsync_p99_seconds))} ms fsync</b>
          <Caption text="worst p99" metric="wal_fsync_p99_seconds" windows={windows} />
        </Latency>
        <Database {...common} series={database} quota={metrics?.db_quota ?? null}>
          <b>{marked("db_size_bytes", size(metrics?.db_size ?? totals.db_size_bytes))} database</b>
          {metrics && <span className="muted">quota {size(metrics.db_quota)}</span>}
        </Database>
      </div>
      <div className="strips">
        <div />
        <Axis range={range} />
      </div>
      <HistoryNote />
    </>
  );
});
