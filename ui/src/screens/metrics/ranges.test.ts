import { expect, test } from "vitest";
import { HOUR } from "../../data/history";
import { offsetOf, otherWindow, parametersOf, type Ranges, rangesIn, windowOf, zoomed } from "./ranges";

const NOW = Date.parse("2026-12-22T01:00:00Z");
const at = (time: string) => Date.parse(`2026-12-${time}Z`);
const past = { window: { length: 40 * 60_000, end: at("22T00:58:00") }, other: { start: at("21T00:18:00") } };

test.each<[string, Ranges]>([
  ["", { window: { length: HOUR, end: null }, other: null }],
  ["from=6h", { window: { length: 6 * HOUR, end: null }, other: null }],
  ["from=6h&vs=24h", { window: { length: 6 * HOUR, end: null }, other: { back: 24 * HOUR } }],
  ["from=2026-12-22T00:18Z&to=2026-12-22T00:58Z&vs=2026-12-21T00:18Z", past],
  ["from=nonsense&to=nonsense&vs=nonsense", { window: { length: HOUR, end: null }, other: null }],
  ["from=2026-12-22T00:58Z&to=2026-12-22T00:18Z", { window: { length: HOUR, end: at("22T00:18:00") }, other: null }],
])("the address ?%s", (search, ranges) => {
  expect(rangesIn(new URLSearchParams(search))).toEqual(ranges);
});

test("the address leads back to the ranges", () => {
  const shown = (ranges: Ranges, fixed = false) => {
    const { from, to, vs } = parametersOf(ranges, NOW, fixed);
    return [from, to, vs];
  };
  expect(shown(past)).toEqual(["2026-12-22T00:18Z", "2026-12-22T00:58Z", "2026-12-21T00:18Z"]);
  const live: Ranges = { window: { length: HOUR, end: null }, other: { back: 24 * HOUR } };
  expect(shown(live)).toEqual(["1h", null, "24h"]);
  expect(shown(live, true)).toEqual(["2026-12-22T00:00Z", "2026-12-22T01:00Z", "2026-12-21T00:00Z"]);
  expect(shown({ window: { length: HOUR, end: null }, other: null }, true)[2]).toBeNull();
});

test("a range that reaches the present follows it", () => {
  expect(windowOf({ from: NOW - HOUR, to: NOW }, NOW)).toEqual({ length: HOUR, end: null });
  expect(windowOf({ from: NOW - HOUR, to: NOW - 1 }, NOW).end).toBe(NOW - 1);
});

test("zooming keeps the middle", () => {
  const window = { length: HOUR, end: at("21T12:30:00") };
  expect(zoomed(window, 1, NOW)).toEqual({ length: 6 * HOUR, end: at("21T15:00:00") });
  expect(zoomed(window, -1, NOW)).toEqual({ length: HOUR / 4, end: at("21T12:07:30") });
  expect(zoomed({ length: 720 * HOUR, end: null }, 1, NOW)).toEqual({ length: 720 * HOUR, end: null });
});

test("the other range is as long, and may be anywhere", () => {
  const range = { from: at("22T00:18:00"), to: at("22T00:58:00") };
  expect(otherWindow(past)).toEqual({ length: past.window.length, end: at("21T00:58:00") });
  expect(offsetOf(past, range)).toBe(24 * HOUR);
  expect(offsetOf({ ...past, other: { start: at("22T00:58:00") } }, range)).toBe(-40 * 60_000);
  expect(otherWindow({ ...past, other: { back: HOUR } })).toEqual({ ...past.window, back: HOUR });
});
