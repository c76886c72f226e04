import { expect, test } from "vitest";
import type { Point } from "../charts/scale";
import { linesOf, startOfData } from "./what_changed";

const at = (time: number, value: number): Point[] => [[time, value]];
const members = new Map([
  ["b", at(30, 0.5)],
  ["a", at(20, 0.25)],
]);
const series = { members, cluster: at(20, 2), gap: 1 };
const columns = ["a", "b", "c"].map((id) => ({ id, name: `m-${id}` }));

test.each([
  [{ member: null, by_member: false }, ["Cluster 2000 "]],
  [{ member: "m-b", by_member: false }, ["m-b 500 "]],
  [{ member: null, by_member: true }, ["m-a 250 m1", "m-b 500 m2"]],
])("the lines of %j", (chart, lines) => {
  const drawn = linesOf(chart, series, columns, 1000);
  expect(drawn.map(({ name, points, tone }) => `${name} ${points[0]?.[1]} ${tone}`)).toEqual(lines);
});

test("a member that was removed since keeps its line", () => {
  const drawn = linesOf({ member: null, by_member: true }, series, columns.slice(0, 1), 1);
  expect(drawn.map(({ name }) => name)).toEqual(["m-a", "b"]);
});

test.each([
  [{ from: 0, to: 100 }, 20],
  [{ from: 25, to: 100 }, 25],
  [{ from: 0, to: 20 }, 0],
])("the charts of %j start at %i", (range, start) => {
  expect(startOfData(series, range)).toBe(start);
  expect(startOfData({ ...series, members: new Map() }, range)).toBe(range.from);
});
