// Charts of one benchmark: latency by percentile, and what happened in each second.
import { useMemo } from "react";
import { Axis } from "../../charts/axis";
import { Plot } from "../../charts/plot";
import { largestOf, type Point, pathOf, scaleOf, yOf } from "../../charts/scale";
import {
  type BandPoint,
  bandOf,
  latencyCurve,
  PERCENTILES,
  placeOf,
  type Result,
  type Run,
} from "../../judge/benchmark";
import { count } from "../../text/units";

const WHOLE = { from: 0, to: 1 };

interface CurveProps {
  result: Result;
  /** Runs with the same load: their band lies behind the curve. */
  before: readonly Run[];
  other: Run | undefined;
}

function areaOf(band: readonly BandPoint[], top: number): string {
  const corner = (place: number, latency: number) => `${(1000 * place).toFixed(1)} ${yOf(latency, top).toFixed(1)}`;
  const low = band.map((each) => corner(each.place, each.low));
  const high = [...band].reverse().map((each) => corner(each.place, each.high));
  return band.length === 0 ? "" : `M${[...low, ...high].join("L")}z`;
}

export function LatencyCurve({ result, before, other }: CurveProps) {
  const points = useMemo(() => latencyCurve(result), [result]);
  const others = useMemo(() => (other?.result ? latencyCurve(other.result) : []), [other]);
  const band = bandOf(before.flatMap((run) => run.result ?? []));
  const { top, ticks } = scaleOf(Math.max(largestOf([points, others]), band.at(-1)?.high ?? 0));
  const legend = [
    "thick: this run",
    other && `blue: run\u00a0${other.id}`,
    band.length > 0 && `grey: ${count(before.length, "previous run")} with the same load`,
  ];
  return (
    <>
      <h2>
        Latency by percentile <small>ms · {legend.filter(Boolean).join(" · ")}</small>
      </h2>
      <div className="latency">
        <svg
          className="plots"
          role="img"
          aria-label={`P50 ${result.latency.p50_ms} ms, P99 ${result.latency.p99_ms} ms`}
        >
          <svg viewBox="0 0 1000 100" preserveAspectRatio="none" width="100%" height="100%" role="presentation">
            <path className="cone" d={areaOf(band, top)} />
          </svg>
          {ticks.map((tick) => (
            <g key={tick}>
              <line className="grid" x1="0" x2="100%" y1={`${yOf(tick, top)}%`} y2={`${yOf(tick, top)}%`} />
              <text x="0" dx="-6" dy="4" textAnchor="end" y={`${yOf(tick, top)}%`}>
                {tick}
              </text>
            </g>
          ))}
          {PERCENTILES.map((each) => (
            <g key={each}>
              <line className="grid" x1={`${100 * placeOf(each)}%`} x2={`${100 * placeOf(each)}%`} y1="0" y2="100%" />
              <text
                x={`${100 * placeOf(each)}%`}
                y="100%"
                dy="17"
                textAnchor={each === PERCENTILES.at(-1) ? "end" : "middle"}
              >
                P{Number((100 * each).toFixed(2))}
              </text>
            </g>
          ))}
          <svg viewBox="0 0 1000 100" preserveAspectRatio="none" width="100%" height="100%" role="presentation">
            <path className="plot m1" d={pathOf(others, WHOLE, top, 2)} />
            <path className="plot thick" d={pathOf(points, WHOLE, top, 2)} />
          </svg>
        </svg>
      </div>
    </>
  );
}

const second = (time: number) => `${Number((time / 1000).toFixed(1))} s`;

export function Seconds({ result }: { result: Result }) {
  const whole = result.seconds.filter((each) => each.length > 0.5);
  const range = { from: 0, to: result.duration_seconds * 1000 };
  const rates = whole.map((each): Point => [each.at * 1000, each.successful / each.length]);
  const latencies = whole.flatMap((each): Point[] => (each.p99_ms === null ? [] : [[each.at * 1000, each.p99_ms]]));
  const strips = [
    { name: "Operations", unit: "per second", points: rates },
    { name: "P99 latency", unit: "ms", points: latencies },
  ];
  return (
    <section className="section">
      <h2>Second by second</h2>
      <div className="strips short">
        {strips.map(({ name, unit, points }) => (
          <Strip key={unit} {...{ name, unit, points, range }} />
        ))}
      </div>
      <div className="strips">
        <div />
        <Axis range={range} elapsed={second} />
      </div>
    </section>
  );
}

function Strip({
  name,
  unit,
  points,
  range,
}: {
  name: string;
  unit: string;
  points: readonly Point[];
  range: { from: number; to: number };
}) {
  return (
    <>
      <div>
        <b>{name}</b>
        <span className="muted">{unit}</span>
      </div>
      <Plot range={range} scale={scaleOf(largestOf([points]))} lines={[{ tone: "", points }]} gap={2500} />
    </>
  );
}
