// One strip: lines, limits, and the events that pass through all strips.
import { memo } from "react";
import type { UnusualValue } from "../data/types";
import type { Mark } from "../judge/events";
import { parse } from "../text/time";
import { areaOf, dotsOf, layerOf, type Point, pathOf, type Range, type Scale, xOf, yOf } from "./scale";

export interface Line {
  /** Class of its colour: "m1" to "m5", "soft" for the background, "" for ink. */
  tone: string;
  points: readonly Point[];
  /** Makes it a layer of a stack: the area down to these points is filled. */
  base?: readonly Point[];
}

export interface Limit {
  at: number;
  text: string;
  /** It is crossed. */
  tone?: "" | "warn" | "crit";
}

export interface Band extends Range {
  tone: "warn" | "crit";
}

export interface PlotProps {
  range: Range;
  scale: Scale;
  lines: readonly Line[];
  gap: number;
  limits?: readonly Limit[];
  marks?: readonly Mark[];
  unusual?: readonly UnusualValue[];
  /** The times of incidents. */
  bands?: readonly Band[];
  filled?: boolean;
  tick?: (value: number) => string;
  /** The time under the pointer. */
  cursor?: number | null;
  /** What the user has marked. */
  picked?: Range | null;
}

// Percent of the width: closer lines would run into each other.
const MARK_DISTANCE = 1.2;

/** The marks that have room in the range; the worst first, then in their given order. */
export function spacedMarks(marks: readonly Mark[], range: Range): Mark[] {
  const order = { crit: 0, warn: 1, "": 2 };
  const kept: Mark[] = [];
  for (const mark of [...marks].sort((a, b) => order[a.tone] - order[b.tone])) {
    const hasRoom = kept.every(({ at }) => Math.abs(xOf(at, range) - xOf(mark.at, range)) >= MARK_DISTANCE);
    if (hasRoom && mark.at >= range.from && mark.at <= range.to) kept.push(mark);
  }
  return kept;
}

/** The events that a line at this time stands for, in their order: "m1 unreachable, new leader". */
export function eventsNear(marks: readonly Mark[], time: number, range: Range): string {
  const near = marks.filter(({ at }) => Math.abs(xOf(at, range) - xOf(time, range)) < MARK_DISTANCE);
  return [...new Set(near.sort((a, b) => a.at - b.at).map(({ text }) => text))].join(", ");
}

export function Marks({ marks, range }: { marks: readonly Mark[]; range: Range }) {
  return spacedMarks(marks, range).map((mark) => {
    const x = `${xOf(mark.at, range)}%`;
    return <line key={mark.at} className={`event ${mark.tone}`} x1={x} x2={x} y1="0" y2="100%" />;
  });
}

// Percent of the width, so that a single value can be seen.
const MIN_WIDTH = 0.6;

function Unusual({ values, range }: { values: readonly UnusualValue[]; range: Range }) {
  return values.map((value) => {
    const [start, end] = [value.began_at, value.last_at].map((time) => {
      return Math.min(100, Math.max(0, xOf(parse(time) ?? 0, range)));
    }) as [number, number];
    if (end === 0 || start === 100) return null;
    return (
      <rect
        key={`${value.anomaly_id} ${value.metric} ${value.member_id_hex}`}
        className="unusual"
        x={`${Math.min(start, 100 - MIN_WIDTH)}%`}
        width={`${Math.max(MIN_WIDTH, end - start)}%`}
        height="100%"
      >
        <title>{[value.member, value.why].filter(Boolean).join(": ")}</title>
      </rect>
    );
  });
}

function Bands({ bands, range }: { bands: readonly Band[]; range: Range }) {
  return bands.map(({ from, to, tone }, index) => {
    const [start, end] = [Math.max(0, xOf(from, range)), Math.min(100, xOf(to, range))];
    if (end <= start) return null;
    return (
      <rect
        key={`${from} ${index}`}
        className={`incident-band ${tone}`}
        x={`${start}%`}
        width={`${end - start}%`}
        height="100%"
      />
    );
  });
}

// Memoized, so that moving the cursor does not compute the paths again.
const Lines = memo(function Lines({
  lines,
  range,
  gap,
  top,
}: Pick<PlotProps, "lines" | "range" | "gap"> & { top: number }) {
  return lines.map(({ tone, points, base }, index) => {
    if (base)
      return <path key={`${tone} ${index}`} className={`layer ${tone}`} d={layerOf(points, base, range, top, gap)} />;
    const path = pathOf(points, range, top, gap);
    const dots = dotsOf(path);
    return (
      <g key={`${tone} ${index}`}>
        <path className={`plot ${tone}`} d={path} />
        {dots && <path className={`plot isolated ${tone}`} d={dots} />}
      </g>
    );
  });
});

export const Plot = memo(function Plot(props: PlotProps) {
  const {
    range,
    scale,
    lines,
    gap,
    limits = [],
    marks = [],
    unusual = [],
    bands = [],
    filled = false,
    tick = String,
    cursor,
    picked,
  } = props;
  const isEmpty = lines.every((line) => line.points.length === 0);
  const y = (value: number) => `${yOf(value, scale.top)}%`;
  return (
    <svg className="plots" aria-hidden="true">
      <Bands bands={bands} range={range} />
      {picked && (
        <rect
          className="picked"
          x={`${xOf(picked.from, range)}%`}
          width={`${xOf(picked.to, range) - xOf(picked.from, range)}%`}
          height="100%"
        />
      )}
      <Unusual values={unusual} range={range} />
      {(isEmpty ? [] : scale.ticks).map((value) => (
        <g key={value}>
          <line className="grid" x1="0" x2="100%" y1={y(value)} y2={y(value)} />
          <text className="tick" x="0" dx="-6" dy="4" y={y(value)} textAnchor="end">
            {tick(value)}
          </text>
        </g>
      ))}
      <Marks marks={marks} range={range} />
      <svg viewBox="0 0 1000 100" preserveAspectRatio="none" width="100%" height="100%" role="presentation">
        {filled && lines[0] && <path className="area" d={areaOf(lines[0].points, range, scale.top, gap)} />}
        {limits.map((limit) => (
          <path key={limit.text} className={`limit ${limit.tone ?? ""}`} d={`M0 ${yOf(limit.at, scale.top)}H1000`} />
        ))}
        <Lines {...{ lines, range, gap }} top={scale.top} />
      </svg>
      {limits.map((limit) => (
        <text
          key={limit.text}
          className={`halo ${limit.tone ?? ""}`}
          x="0"
          dx="3"
          y={y(limit.at)}
          dy={yOf(limit.at, scale.top) > 25 ? -4 : 13}
        >
          {limit.text}
        </text>
      ))}
      {cursor != null && (
        <line className="cursor" x1={`${xOf(cursor, range)}%`} x2={`${xOf(cursor, range)}%`} y1="0" y2="100%" />
      )}
    </svg>
  );
});
