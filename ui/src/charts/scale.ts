// Ranges and scales of charts. Pure.

/** [time in milliseconds, value] */
export type Point = readonly [number, number];

export interface Range {
  from: number;
  to: number;
}

export interface Scale {
  top: number;
  ticks: number[];
}

const STEPS = [5, 2.5, 2, 1];
// Of a chart without values: it has the lines 1 and 2.
const EMPTY_TOP = 2.3;

/** A scale from 0 with two or three lines at round values, that has room for the values and the limits. */
export function scaleOf(largest: number, limits: readonly number[] = []): Scale {
  const top = 1.15 * Math.max(largest, ...limits) || EMPTY_TOP;
  // A higher label would reach into the chart above.
  const highest = 0.9 * top;
  const magnitude = 10 ** Math.floor(Math.log10(highest / 2));
  const step = (STEPS.find((each) => 2 * each * magnitude <= highest) ?? 1) * magnitude;
  const counts = 3 * step <= highest ? [1, 2, 3] : [1, 2];
  return { top, ticks: counts.map((count) => Number((count * step).toPrecision(6))) };
}

export function largestOf(lines: readonly (readonly Point[])[]): number {
  let largest = 0;
  for (const line of lines) for (const [, value] of line) if (value > largest) largest = value;
  return largest;
}

/** Percent of the width. */
export const xOf = (time: number, { from, to }: Range) => (100 * (time - from)) / (to - from);
/** Percent of the height, from the top. */
export const yOf = (value: number, top: number) => 100 - (100 * value) / top;

/** Of an SVG that is 1000 wide and 100 high. No line where nothing was seen for `gap` milliseconds. */
export function pathOf(points: readonly Point[], range: Range, top: number, gap: number): string {
  let path = "";
  let last = Number.NEGATIVE_INFINITY;
  for (const [time, value] of points) {
    if (time < range.from - gap || time > range.to) continue;
    const x = (10 * xOf(time, range)).toFixed(1);
    const y = Math.min(100, Math.max(-2, yOf(value, top))).toFixed(1);
    path += `${time - last > gap ? "M" : "L"}${x} ${y}`;
    last = time;
  }
  return path;
}

/** The points of a path that have no neighbour, as segments of length 0: a round line cap draws them as dots. */
export const dotsOf = (path: string): string =>
  (path.match(/M[^ML]+(?=M|$)/g) ?? []).map((move) => `${move}h0`).join("");

/** The same lines, closed along the bottom. */
export function areaOf(points: readonly Point[], range: Range, top: number, gap: number): string {
  const lines = pathOf(points, range, top, gap).split("M").filter(Boolean);
  return lines
    .map((line) => {
      const corners = line.split("L");
      const x = (corner: string | undefined) => corner?.split(" ")[0] ?? "0";
      return `M${line}L${x(corners.at(-1))} 100L${x(corners[0])} 100z`;
    })
    .join("");
}

/** The area between two lines that have the same times. */
export function layerOf(points: readonly Point[], base: readonly Point[], range: Range, top: number, gap: number) {
  const [upper = [], lower = []] = [points, base].map((line) => pathOf(line, range, top, gap).split("M").slice(1));
  return upper.map((line, index) => `M${line}L${lower[index]?.split("L").reverse().join("L")}z`).join("");
}

export interface Spread {
  min: number;
  average: number;
  max: number;
}

/** Of steps that each summarize `count` samples. Undefined: there are none. */
export function mergedSpread(steps: readonly (Spread & { count: number })[]): Spread | undefined {
  if (steps.length === 0) return undefined;
  const samples = steps.reduce((sum, { count }) => sum + count, 0);
  return {
    min: Math.min(...steps.map(({ min }) => min)),
    average: steps.reduce((sum, { average, count }) => sum + average * count, 0) / samples,
    max: Math.max(...steps.map(({ max }) => max)),
  };
}

export const spreadOf = (points: readonly Point[]) =>
  mergedSpread(points.map(([, value]) => ({ min: value, average: value, max: value, count: 1 })));

/** The newest value before a time, if it is not older than `gap`. */
export function valueAt(points: readonly Point[], time: number, gap: number): number | null {
  const point = points.findLast(([at]) => at <= time);
  return point && time - point[0] <= gap ? point[1] : null;
}
