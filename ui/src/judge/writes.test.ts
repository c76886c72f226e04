import { expect, test } from "vitest";
import type { WriteGroup, WriteHistory, WriteRates } from "../data/types";
import { inSteps, type Measure, rateAt, risenMeasure, rowsIn, sampledPeriodOf, stripsOf, writesBelow } from "./writes";

const ratesOf = (writes: number, bytes = 1): WriteRates => ({
  writes_per_second: writes,
  deletes_per_second: 0,
  bytes_per_second: bytes,
  writes_per_second_before: 1,
  bytes_per_second_before: null,
  writes_over_time: [writes, null, 0],
  bytes_over_time: [bytes, null, 0],
});
const groupOf = (prefix: string | null, writes: number, bytes = 1, more: Partial<WriteGroup> = {}): WriteGroup => ({
  ...{ name: prefix ?? "others", prefix, resource: null, writer: null, parts: [], keys: [] },
  rates: ratesOf(writes, bytes),
  ...more,
});
const answerOf = (groups: WriteGroup[], more: Partial<WriteHistory> = {}) =>
  ({
    times: [0, 60_000, 120_000].map((time) => new Date(time).toISOString()),
    step_seconds: 60,
    total: ratesOf(1),
    shows_keys: true,
    groups,
    ...more,
  }) as WriteHistory;

test.each<[Measure, string[]]>([
  ["writes", ["/many/", "/large/", "others"]],
  ["bytes", ["/large/", "/many/", "others"]],
])("rows are sorted by %s, with the smaller groups last", (measure, names) => {
  const answer = answerOf([groupOf("/many/", 50, 5), groupOf("/large/", 1, 900), groupOf(null, 70, 1000)]);
  expect(rowsIn(answer, undefined, measure).map(({ name }) => name)).toEqual(names);
});

test("a namespace and a key of the same name are two rows, and keys need the permission", () => {
  const detail = [{ name: "shop", writer: null, rates: ratesOf(1) }];
  const groups = [groupOf("/registry/pods/", 1, 1, { resource: "pods", parts: detail, keys: detail })];
  const details = (shows_keys: boolean) => rowsIn(answerOf(groups, { shows_keys }), undefined, "writes")[0]?.details;
  expect(new Set(details(true)?.map(({ id }) => id)).size).toBe(2);
  expect(details(false)?.map(({ kind }) => kind)).toEqual(["namespace"]);
});

test.each([
  ["0 if the period lists all groups", answerOf([groupOf("/b/", 7)]), 0],
  ["unknown if it may be among the others", answerOf([groupOf("/b/", 7), groupOf(null, 1)]), null],
  ["unknown in a gap", answerOf([], { total: null }), null],
])("the rate of a row that the selected period lacks is %s", (_, period, rate) => {
  const rows = rowsIn(answerOf([groupOf("/a/", 9), groupOf("/b/", 1)]), period, "writes");
  expect(rows.find(({ name }) => name === "/a/")).toMatchObject({ rate, before: null });
  expect(rows.filter(({ name }) => name === "/b/")).toHaveLength(1);
});

const parts = (...names: string[]) => names.map((name, index) => ({ name, writer: null, rates: ratesOf(index + 1) }));
const LISTED = [
  groupOf("/shop/", 30, 1, { parts: parts("/shop/carts/", "/shop/orders/") }),
  groupOf("/registry/pods/", 20, 1, { resource: "pods", parts: parts("a", "b", "c") }),
  groupOf("/registry/leases/", 5, 1, { resource: "leases" }),
  groupOf("", 4),
];
test.each([
  ["/shop/", 30, 30],
  ["/shop/orders/", 2, 2],
  ["/shop/config/", 0, 0],
  ["/shop/orders/eu/", null, null],
  ["/registry/pods/b/", 2, 2],
  ["/registry/pods/d/", null, null],
  ["/registry/", 25, null],
  ["/idle/", 0, null],
  ["", 4, 4],
])("%j has %s writes a second, and %s if smaller groups are not listed", (prefix, rate, withOthers) => {
  expect(writesBelow(answerOf(LISTED), prefix)).toBe(rate);
  expect(writesBelow(answerOf([...LISTED, groupOf(null, 1)]), prefix)).toBe(withOthers);
  expect(writesBelow(answerOf([], { total: null }), prefix)).toBeNull();
});

test.each([
  ["by-dev/meta/", 3, 3],
  ["by-dev/meta/", 30, null],
  ["by-dev/meta/session/", 30, 2],
  ["cache:", 3, 7],
  ["", 3, 7],
])("%j in a group with %i writes a second has %s", (prefix, ofGroup, rate) => {
  const deep = groupOf("by-dev/", ofGroup, 1, { parts: parts("by-dev/meta/binlog/", "by-dev/meta/session/") });
  expect(writesBelow(answerOf([deep, groupOf("cache:", 7)]), prefix)).toBe(rate);
});

test.each([
  [11, 90_000, 10, "bytes"],
  [100, 10_000, 10, "writes"],
  [1, 1000, 10, "writes"],
  [11, 90_000, null, "bytes"],
  [11, 1500, null, "writes"],
])("%i writes with %i bytes after %s with 1000 are ranked by %s", (writes, bytes, before, measure) => {
  const total = { ...ratesOf(writes), bytes_per_second: bytes };
  const answer = answerOf([], { total: { ...total, writes_per_second_before: before, bytes_per_second_before: 1000 } });
  expect(risenMeasure(answer)).toBe(measure);
});

test("a plain key is shown with its prefix", () => {
  const [row] = rowsIn(answerOf([groupOf("/shop/", 1, 1, { keys: parts("carts/05") })]), undefined, "writes");
  expect(row?.details.map(({ name }) => name)).toEqual(["/shop/carts/05"]);
});

test("a selection is extended to whole steps", () => {
  expect(inSteps({ from: 70_000, to: 130_000 }, answerOf([]))).toEqual({ from: 60_000, to: 180_000 });
});

test("strips share one scale, and a step without samples is unknown rather than 0", () => {
  const whole = answerOf([groupOf("/a/", 400), groupOf("/b/", 25)]);
  const period = answerOf([groupOf("/b/", 400), groupOf("/c/", 100)]);
  const strips = stripsOf(whole, period, "writes");
  const [b = [], c = [], a = []] = rowsIn(whole, period, "writes").map(({ id }) => strips.get(id));
  expect([a, b, c].map((steps) => steps.map(({ shade }) => shade))).toEqual([
    [16, 0],
    [4, 0],
    [8, 0],
  ]);
  expect([30_000, 90_000, 150_000, 200_000].map((time) => rateAt(a, time))).toEqual([400, null, 0, null]);
});

test("the period of the rates starts with the first sample", () => {
  const answer = answerOf([], { total: { ...ratesOf(1), writes_over_time: [null, 0, 1] } });
  expect(sampledPeriodOf(answer).from).toBe(60_000);
});
