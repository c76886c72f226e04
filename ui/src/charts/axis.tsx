// The time axis below a group of strips, and the names of the events above it.
import { useEffect, useRef, useState } from "react";
import type { Mark } from "../judge/events";
import { clock, day, minute } from "../text/time";
import { Marks, spacedMarks } from "./plot";
import { type Range, xOf } from "./scale";
import { type TimeTick, timeTicks } from "./time_ticks";

const DAY = 86_400_000;
// Pixels, at the size of the labels.
const LETTER = 6.2;
const BELOW_TEXT = 19;
const USUAL_WIDTH = 800;

/** The width of a chart in pixels, and the ref that measures it. */
function useWidth() {
  const chart = useRef<SVGSVGElement>(null);
  const [width, setWidth] = useState(USUAL_WIDTH);
  useEffect(() => {
    const observer = new ResizeObserver(([entry]) => entry?.contentRect.width && setWidth(entry.contentRect.width));
    if (chart.current) observer.observe(chart.current);
    return () => observer.disconnect();
  }, []);
  return { chart, width };
}

function cursorText(time: number, { from, to }: Range): string {
  if (to - from <= 15 * 60_000) return clock(time);
  return to - from <= 2 * DAY ? minute(time) : day(time);
}

interface AxisProps {
  range: Range;
  cursor?: number | null;
  /** Labels the time since the start of the range instead of the time of day. */
  elapsed?: (milliseconds: number) => string;
}

export function Axis({ range, cursor, elapsed }: AxisProps) {
  const { chart, width } = useWidth();
  const pixelOf = (time: number) => (width * xOf(time, range)) / 100;
  const pointed =
    cursor == null ? null : { at: cursor, text: elapsed?.(cursor - range.from) ?? cursorText(cursor, range) };
  const isFree = ({ at, text }: TimeTick) =>
    !pointed || Math.abs(pixelOf(at) - pixelOf(pointed.at)) > LETTER * Math.max(text.length, pointed.text.length);
  const label = ({ at, text }: TimeTick, className?: string) => {
    const half = (LETTER * text.length) / 2;
    // A label stays inside the chart.
    const dx = Math.max(0, half - pixelOf(at)) - Math.max(0, pixelOf(at) + half - width);
    return (
      <text className={className} x={`${xOf(at, range)}%`} dx={dx} y="15" textAnchor="middle">
        {text}
      </text>
    );
  };
  return (
    <svg className="axis" aria-hidden="true" ref={chart}>
      {timeTicks(range, width / LETTER, elapsed).map((tick) => (
        <g key={tick.at}>
          <line className="notch" x1={`${xOf(tick.at, range)}%`} x2={`${xOf(tick.at, range)}%`} y1="0" y2="4" />
          {isFree(tick) && label(tick)}
        </g>
      ))}
      {pointed && label(pointed, "ink")}
    </svg>
  );
}

interface Label extends Mark {
  x: number;
  toTheLeft: boolean;
}

// Pixels between a label and its line, and after the label.
const LABEL_MARGIN = 16;

/** The labels that have room in a chart of this width, on either side of their lines. */
export function placed(marks: readonly Mark[], range: Range, pixels = USUAL_WIDTH): Label[] {
  const taken: [number, number][] = [];
  const isFree = ([start, end]: [number, number]) =>
    start >= 0 && end <= 100 && taken.every(([from, to]) => start >= to || end <= from);
  const drawn = spacedMarks(marks, range);
  return drawn.flatMap((mark) => {
    const x = xOf(mark.at, range);
    const width = (100 * (mark.text.length * LETTER + LABEL_MARGIN)) / pixels;
    const sides: [number, number][] = [
      [x, x + width],
      [x - width, x],
    ];
    // A label above another line of its colour would seem to name that line.
    const alike = drawn.filter(({ tone }) => tone === mark.tone).map(({ at }) => xOf(at, range));
    const side = sides.find(([from, to]) => isFree([from, to]) && !alike.some((other) => from < other && other < to));
    if (!side) return [];
    taken.push(side);
    return { ...mark, x, toTheLeft: side[0] < x };
  });
}

export function MarkLabels({ marks, range }: { marks: readonly Mark[]; range: Range }) {
  const { chart, width } = useWidth();
  return (
    <svg className="labels" aria-hidden="true" ref={chart}>
      <Marks marks={marks} range={range} top={BELOW_TEXT} />
      {placed(marks, range, width).map((label) => (
        <text
          key={`${label.at} ${label.text}`}
          className={`halo ${label.tone || "ink"}`}
          x={`${label.x}%`}
          dx={label.toTheLeft ? -4 : 4}
          y="14"
          textAnchor={label.toTheLeft ? "end" : "start"}
        >
          {label.text}
        </text>
      ))}
    </svg>
  );
}
