// The time axis below a group of strips, and the names of the events above it.
import { useEffect, useRef, useState } from "react";
import type { Mark } from "../judge/events";
import { clock, day, minute } from "../text/time";
import { eventsNear, spacedMarks } from "./plot";
import { type Range, xOf } from "./scale";
import { type TimeTick, timeTicks } from "./time_ticks";

const DAY = 86_400_000;
// Pixels, at the size of the labels.
const LETTER = 6.2;
const ABOVE_TEXT = 5;
const BELOW_TEXT = 19;
const LABELS_HEIGHT = 27;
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
  /** From 0, the one next to the chart. */
  row: number;
}

// Pixels between a label and its line, and after the label.
const LABEL_MARGIN = 16;
const ROW_HEIGHT = 15;

/** The labels that have room in a chart of this width: on either side of their lines, in the lowest free row. */
export function placed(marks: readonly Mark[], range: Range, pixels = USUAL_WIDTH, rows = 1): Label[] {
  const labels: (Label & { from: number; to: number })[] = [];
  const drawn = spacedMarks(marks, range).map((mark) => ({ ...mark, x: xOf(mark.at, range) }));
  for (const mark of drawn) {
    const { x, tone } = mark;
    const width = (100 * (mark.text.length * LETTER + LABEL_MARGIN)) / pixels;
    const places = Array.from({ length: rows }, (_, row) => [
      { row, from: x, to: x + width },
      { row, from: x - width, to: x },
    ]).flat();
    const isFree = ({ row, from, to }: (typeof places)[number]) =>
      from >= 0 && to <= 100 && labels.every((other) => other.row !== row || from >= other.to || to <= other.from);
    // A label right above another line of its colour would seem to name that line.
    const isClear = ({ row, from, to }: (typeof places)[number]) =>
      row > 0 || !drawn.some((other) => other.tone === tone && from < other.x && other.x < to);
    const place = places.find((each) => isFree(each) && isClear(each));
    if (place) labels.push({ ...mark, ...place, toTheLeft: place.from < x });
  }
  return labels;
}

/** It has as many of its `rows` as the labels need. */
export function MarkLabels({ marks, range, rows = 1 }: { marks: readonly Mark[]; range: Range; rows?: number }) {
  const { chart, width } = useWidth();
  const labels = placed(marks, range, width, rows);
  const added = ROW_HEIGHT * Math.max(0, ...labels.map(({ row }) => row));
  const topOf = (row: number) => added - ROW_HEIGHT * row;
  return (
    <svg className="labels" aria-hidden="true" ref={chart} height={LABELS_HEIGHT + added}>
      {spacedMarks(marks, range).map(({ at, tone }) => {
        const x = `${xOf(at, range)}%`;
        const row = labels.find((label) => label.at === at)?.row;
        const top = row === undefined ? added + BELOW_TEXT : topOf(row) + ABOVE_TEXT;
        return <line key={at} className={`event ${tone}`} x1={x} x2={x} y1={top} y2="100%" />;
      })}
      {labels.map((label) => (
        <text
          key={label.at}
          className={`halo ${label.tone || "ink"}`}
          x={`${label.x}%`}
          dx={label.toTheLeft ? -4 : 4}
          y={topOf(label.row) + 14}
          textAnchor={label.toTheLeft ? "end" : "start"}
        >
          <title>{eventsNear(marks, label.at, range)}</title>
          {label.text}
        </text>
      ))}
    </svg>
  );
}
