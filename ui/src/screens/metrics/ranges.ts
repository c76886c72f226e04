// The range of the charts and the one that it is compared with, as the address holds them. Pure.
import type { Range } from "../../charts/scale";
import { HOUR, rangeOf, type Window } from "../../data/history";

const DAY = 24 * HOUR;

export const LENGTHS = [
  { value: "5m", text: "5 min", length: HOUR / 12 },
  { value: "15m", text: "15 min", length: HOUR / 4 },
  { value: "1h", text: "1 h", length: HOUR },
  { value: "6h", text: "6 h", length: 6 * HOUR },
  { value: "24h", text: "24 h", length: DAY },
  { value: "7d", text: "7 d", length: 7 * DAY },
  { value: "30d", text: "30 d", length: 30 * DAY },
];
const SHORTEST = 60_000;

export interface Ranges {
  /** A: the range of the charts. */
  window: Window;
  /** Start of B, which is as long as A: a time, or how long before A; null: nothing is compared. */
  other: { start: number } | { back: number } | null;
}

const UNITS: Record<string, number> = { s: 1000, m: 60_000, h: HOUR, d: DAY };

/** Milliseconds of "6h". */
function durationOf(text: string): number | undefined {
  const [, number, unit] = /^(\d+)([smhd])$/.exec(text) ?? [];
  return number && unit && UNITS[unit] ? Number(number) * UNITS[unit] : undefined;
}

function timeOf(text: string | null): number | undefined {
  const time = Date.parse(text ?? "");
  return Number.isNaN(time) ? undefined : time;
}

/** `usual`: the length if the address has none. */
export function rangesIn(parameters: URLSearchParams, usual = HOUR): Ranges {
  const from = parameters.get("from") ?? "";
  const [start, end] = [timeOf(from), timeOf(parameters.get("to"))];
  const between = start !== undefined && end !== undefined && end > start ? end - start : undefined;
  const length = Math.max(SHORTEST, durationOf(from) ?? between ?? usual);
  const window = { length, end: end ?? (start === undefined ? null : start + length) };
  const vs = parameters.get("vs") ?? "";
  const back = durationOf(vs);
  const other = timeOf(vs);
  if (back !== undefined) return { window, other: { back } };
  return { window, other: other === undefined ? null : { start: other } };
}

/** "2026-12-22T00:18Z" */
const timeText = (time: number) => new Date(time).toISOString().replace(/(:00)?\.\d+Z$/, "Z");

function lengthText(length: number): string {
  const known = LENGTHS.find((each) => each.length === length);
  return known?.value ?? `${Math.round(length / 1000)}s`;
}

/** Parameters of the address; null removes one. */
export type Parameters = Record<"from" | "to" | "vs", string | null>;

/** `fixed`: at any time, the link shows the same. */
export function parametersOf({ window, other }: Ranges, now: number, fixed = false): Parameters {
  const isLive = window.end === null && !fixed;
  const { from, to } = rangeOf(window, now);
  const start = other && ("start" in other ? other.start : from - other.back);
  return {
    from: isLive ? lengthText(window.length) : timeText(from),
    to: isLive ? null : timeText(to),
    vs: start === null ? null : isLive && "back" in (other ?? {}) ? lengthText(from - start) : timeText(start),
  };
}

/** A range that reaches the present follows it. */
export function windowOf({ from, to }: Range, now: number): Window {
  const length = Math.max(SHORTEST, to - from);
  return { length, end: to >= now ? null : to };
}

/** The next length of the list, with the same middle. */
export function zoomed(window: Window, by: 1 | -1, now: number): Window {
  const next =
    by > 0
      ? LENGTHS.find((each) => each.length > window.length)
      : LENGTHS.findLast((each) => each.length < window.length);
  if (!next) return window;
  if (window.end === null) return { length: next.length, end: null };
  const middle = window.end - window.length / 2;
  return windowOf({ from: middle - next.length / 2, to: Math.min(now, middle + next.length / 2) }, now);
}

/** B as a window of the history. */
export function otherWindow({ window, other }: Ranges): Window | null {
  if (other === null) return null;
  return "back" in other
    ? { ...window, back: other.back }
    : { length: window.length, end: other.start + window.length };
}

/** How much earlier B is than A; B may also be later. */
export const offsetOf = ({ other }: Ranges, { from }: Range): number =>
  other === null ? 0 : "back" in other ? other.back : from - other.start;
