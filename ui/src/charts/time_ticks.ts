// The labels of a time axis: round times, as many as have room, and at least two. Pure.
import { clock, day, minute, zoneOffset } from "../text/time";
import type { Range } from "./scale";

const [SECOND, MINUTE, HOUR, DAY] = [1000, 60_000, 3_600_000, 86_400_000];
// A step of this length or more goes from the first of a month to the first of another.
const MONTH = 30 * DAY;
const STEPS = [
  ...[0.1, 0.2, 0.5, 1, 2, 5, 10, 15, 30].map((count) => count * SECOND),
  ...[1, 2, 5, 10, 15, 30].map((count) => count * MINUTE),
  ...[1, 2, 3, 6, 12].map((count) => count * HOUR),
  ...[1, 2, 7, 14].map((count) => count * DAY),
  ...[1, 2, 3, 6, 12, 60, 600].map((count) => count * MONTH),
];
const FIRST_MONDAY = 4 * DAY;
const MOST_LABELS = 8;

export interface TimeTick {
  at: number;
  text: string;
}

/** Multiples of `step` after `origin`. */
function multiples({ from, to }: Range, step: number, origin: number): number[] {
  const first = Math.ceil((from - origin) / step);
  const count = Math.floor((to - origin) / step) - first + 1;
  return Array.from({ length: Math.max(0, count) }, (_, index) => origin + (first + index) * step);
}

/** Round on the clock of the page's time zone, also across a change of daylight saving time. */
function roundTimes(range: Range, step: number): number[] {
  if (step <= HOUR) return multiples(range, step, -zoneOffset(range.from));
  const local = { from: range.from + zoneOffset(range.from), to: range.to + zoneOffset(range.to) };
  const monthOf = (time: number) => 12 * new Date(time).getUTCFullYear() + new Date(time).getUTCMonth();
  const months = { from: monthOf(local.from), to: monthOf(local.to) };
  const times =
    step < MONTH
      ? multiples(local, step, FIRST_MONDAY)
      : multiples(months, step / MONTH, 0).map((month) => Date.UTC(Math.floor(month / 12), month % 12));
  return times
    .map((time) => time - zoneOffset(time - zoneOffset(time)))
    .filter((time) => time >= range.from && time <= range.to);
}

function timeText(time: number, step: number, { from, to }: Range): string {
  if (step < MINUTE) return clock(time);
  const isMidnight = (time + zoneOffset(time)) % DAY === 0;
  return step >= DAY || (isMidnight && to - from >= DAY) ? day(time) : minute(time);
}

/**
 * `room`: how many letters fit side by side on the axis.
 * `elapsed`: labels the time since the start of the range instead of the time of day.
 */
export function timeTicks(range: Range, room: number, elapsed?: (milliseconds: number) => string): TimeTick[] {
  const length = range.to - range.from;
  let tooMany: TimeTick[] = [];
  for (const step of STEPS.filter((each) => 3 * MOST_LABELS * each >= length && each <= length)) {
    const ticks = elapsed
      ? multiples(range, step, range.from).map((at) => ({ at, text: elapsed(at - range.from) }))
      : roundTimes(range, Math.max(step, SECOND)).map((at) => ({ at, text: timeText(at, step, range) }));
    if (ticks.length < 2) break;
    // A label at an edge is moved inwards by half of its width.
    const needed = 1.5 * Math.max(...ticks.map(({ text }) => text.length)) + 1;
    if (ticks.length <= MOST_LABELS && (room * step) / length >= needed) return ticks;
    tooMany = ticks;
  }
  return tooMany.filter((_, index) => index === 0 || index === tooMany.length - 1);
}
