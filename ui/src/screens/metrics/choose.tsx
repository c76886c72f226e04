// The two ranges that are compared, on a longer axis: the user drags them, or the edges of A.
import { type PointerEvent, useMemo, useRef, useState } from "react";
import { Axis } from "../../charts/axis";
import { Plot } from "../../charts/plot";
import { largestOf, type Range, scaleOf, xOf } from "../../charts/scale";
import { useHistory } from "../../data/history";

const METRIC = "write_requests_per_second";
/** The axis is at least so many times as long as A. */
const MIN_PARTS = 6;
const MARGIN = 0.1;
const AXIS_STEPS = 50;
const EDGE_PIXELS = 7;
const MIN_LENGTH = 60_000;

type Part = "A" | "B" | "start" | "end";

/** Both ranges with some room around them, up to now. Pure. */
export function axisOf(a: Range, b: Range, now: number): Range {
  const [from, to] = [Math.min(a.from, b.from), Math.max(a.to, b.to)];
  const margin = Math.max((to - from) * MARGIN, (MIN_PARTS * (a.to - a.from) - (to - from)) / 2);
  const end = Math.min(now, to + margin);
  return { from: Math.min(from, end - (to - from) - 2 * margin), to: end };
}

/** What a drag of `by` milliseconds makes of the ranges; B is as long as A. Pure. */
export function dragged(a: Range, b: Range, part: Part, by: number, now: number): { a: Range; b: Range } {
  const moved = ({ from, to }: Range): Range => {
    const shift = Math.min(by, now - to);
    return { from: from + shift, to: to + shift };
  };
  if (part === "A") return { a: moved(a), b };
  if (part === "B") return { a, b: moved(b) };
  const from = part === "start" ? Math.min(a.from + by, a.to - MIN_LENGTH) : a.from;
  const to = part === "end" ? Math.min(now, Math.max(a.to + by, a.from + MIN_LENGTH)) : a.to;
  return { a: { from, to }, b: { from: b.from, to: b.from + to - from } };
}

interface Props {
  cluster: string;
  a: Range;
  b: Range;
  now: number;
  onChoose: (a: Range, b: Range) => void;
}

export function ChooseRanges({ cluster, a, b, now, onChoose }: Props) {
  const drag = useRef<{ part: Part; x: number; width: number }>();
  const [preview, setPreview] = useState<{ a: Range; b: Range }>();
  const range = useMemo(() => axisOf(a, b, now), [a, b, now]);
  // In steps, so that the line is not requested again while the axis moves on.
  const length = range.to - range.from;
  const end = Math.floor(range.to / (length / AXIS_STEPS)) * (length / AXIS_STEPS);
  const window = useMemo(() => ({ length, end }), [length, end]);
  const { cluster: points, gap } = useHistory(cluster, METRIC, window, "cluster");
  const lines = useMemo(() => [{ tone: "", points }], [points]);
  const shown = preview ?? { a, b };

  const begin = (event: PointerEvent) => {
    const box = event.currentTarget.getBoundingClientRect();
    const x = event.clientX - box.left;
    const pixels = (time: number) => (xOf(time, range) / 100) * box.width;
    const isIn = (each: Range) => x >= pixels(each.from) && x <= pixels(each.to);
    const isNear = (time: number) => Math.abs(x - pixels(time)) <= EDGE_PIXELS;
    const part = isNear(a.from) ? "start" : isNear(a.to) ? "end" : isIn(a) ? "A" : isIn(b) ? "B" : undefined;
    if (event.button !== 0 || !part) return;
    drag.current = { part, x: event.clientX, width: box.width };
    event.currentTarget.setPointerCapture(event.pointerId);
  };
  const move = (event: PointerEvent) => {
    if (!drag.current) return;
    const { part, x, width } = drag.current;
    const by = ((event.clientX - x) / width) * length;
    setPreview(dragged(a, b, part, by, now));
  };
  const release = () => {
    drag.current = undefined;
    if (preview) onChoose(preview.a, preview.b);
    setPreview(undefined);
  };

  const box = (name: "a" | "b") => {
    const [from, to] = [xOf(shown[name].from, range), xOf(shown[name].to, range)];
    return (
      <svg className={`chosen ${name}`} x={`${from}%`} width={`${Math.max(0.2, to - from)}%`} role="presentation">
        <rect width="100%" height="100%" />
        <text x="5" y="14">
          {name.toUpperCase()}
        </text>
      </svg>
    );
  };
  return (
    <div className="chart choose">
      <div>
        <b>Choose A and B</b>
        <span className="muted">drag to move, or resize A</span>
      </div>
      <div className="whole-width">
        <div className="track" onPointerDown={begin} onPointerMove={move} onPointerUp={release}>
          <Plot range={range} scale={{ ...scaleOf(largestOf([points])), ticks: [] }} lines={lines} gap={gap} />
          <svg aria-hidden="true">
            {box("b")}
            {box("a")}
          </svg>
        </div>
        <Axis range={range} />
      </div>
    </div>
  );
}
