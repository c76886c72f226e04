// The database over three months, and when it reaches its quota.
import { Axis } from "../charts/axis";
import { largestOf, pathOf, scaleOf, xOf, yOf } from "../charts/scale";
import { useCurrentMetrics } from "../data/cluster";
import { HOUR, useHistory } from "../data/history";
import { useNow } from "../data/page";
import type { CurrentMetrics } from "../data/types";
import { datesOf } from "../judge/forecast";
import { parse } from "../text/time";
import { age, percent, size } from "../text/units";

const DAY = 24 * HOUR;
const WINDOW = { length: 90 * DAY, end: null };
const LONGEST = 365 * DAY;

const capital = (text: string) => text.charAt(0).toUpperCase() + text.slice(1);

function Words({ metrics }: { metrics: CurrentMetrics }) {
  const { db_full_at: full, disk_full_at: disk, fd_limit_at: files } = metrics;
  const dates = datesOf(full);
  return (
    <div className="say">
      <b>{full ? capital(full.text) : `${percent(metrics.db_size, metrics.db_quota)} of quota`}</b>
      <span className="muted">
        {!full && "A forecast needs more history. "}
        {full && dates && `Full ${dates} (80 % confidence). `}
        {full && `Based on ${age(full.based_on_seconds)} of history. `}
        {disk && `Disk: ${disk.text}. `}
        {files && `File descriptors: ${files.text}.`}
      </span>
    </div>
  );
}

export function QuotaForecast({ cluster }: { cluster: string }) {
  const now = useNow(HOUR);
  const metrics = useCurrentMetrics(cluster).data;
  const history = useHistory(cluster, "db_size_bytes", WINDOW, "cluster");
  const quota = metrics?.db_quota ?? null;
  const points = history.cluster;
  const last = points.at(-1);
  if (!metrics || quota === null || !last) return null;
  const full = metrics.db_full_at;
  const earliest = parse(full?.earliest);
  const latest = parse(full?.latest) ?? now + LONGEST;
  const expected = parse(full?.expected);
  const to = earliest === undefined ? now + 30 * DAY : Math.min(now + LONGEST, latest + 14 * DAY);
  const range = { from: Math.max(points[0]?.[0] ?? 0, now - WINDOW.length), to };
  const { top, ticks } = scaleOf(largestOf([points]), [quota]);
  const x = (time: number) => 10 * Math.min(100, xOf(time, range));
  const start = `${x(last[0])} ${yOf(last[1], top)}`;
  const limit = yOf(quota, top);
  return (
    <>
      <div className="chart forecast">
        <div>
          <b>Quota forecast</b>
          <span className="muted">{full?.member ?? "largest member"}</span>
        </div>
        <svg className="plots" aria-hidden="true">
          {ticks.map((tick) => (
            <g key={tick}>
              <line className="grid" x1="0" x2="100%" y1={`${yOf(tick, top)}%`} y2={`${yOf(tick, top)}%`} />
              <text className="tick" x="0" dx="-6" dy="4" y={`${yOf(tick, top)}%`} textAnchor="end">
                {size(tick, 2)}
              </text>
            </g>
          ))}
          <svg viewBox="0 0 1000 100" preserveAspectRatio="none" width="100%" height="100%" role="presentation">
            {earliest !== undefined && <path className="cone" d={`M${start}L${x(earliest)} ${limit}H${x(latest)}z`} />}
            <path className="limit" d={`M0 ${limit}H1000`} />
            <path className="plot" d={pathOf(points, range, top, Math.max(history.gap, 2 * DAY))} />
            {expected !== undefined && <path className="plot dash" d={`M${start}L${x(expected)} ${limit}`} />}
          </svg>
          <line className="cursor" x1={`${xOf(now, range)}%`} x2={`${xOf(now, range)}%`} y1="0" y2="100%" />
          <text className="halo" x="0" dx="3" dy="13" y={`${limit}%`}>
            quota {size(quota)}: etcd rejects writes above this
          </text>
          <text
            className="halo ink"
            x={`${xOf(now, range)}%`}
            dx={xOf(now, range) > 70 ? -6 : 6}
            y="94%"
            textAnchor={xOf(now, range) > 70 ? "end" : "start"}
          >
            today, {size(metrics?.db_size ?? last[1])}
          </text>
        </svg>
        <Words metrics={metrics} />
      </div>
      <div className="chart">
        <div />
        <Axis range={range} />
        <div />
      </div>
    </>
  );
}
