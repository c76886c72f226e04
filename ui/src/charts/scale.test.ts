import { expect, test } from "vitest";
import { areaOf, dotsOf, layerOf, type Point, pathOf, scaleOf, valueAt, xOf } from "./scale";

const range = { from: 0, to: 100 };

test.each([
  [2300, [], [1000, 2000]],
  [11, [], [5, 10]],
  [3.1, [10], [5, 10]],
  [0, [], [1, 2]],
  [640, [500], [250, 500]],
  [4e6, [268e6], [1e8, 2e8]],
  [0.032, [], [0.01, 0.02, 0.03]],
])("the scale up to %s with limits %s has the lines %s", (largest, limits, ticks) => {
  const scale = scaleOf(largest, limits);
  expect(scale.ticks).toEqual(ticks);
  expect(scale.top).toBeGreaterThan(largest);
});

test("every scale has two or three lines below its top", () => {
  for (let largest = 1e-4; largest < 1e12; largest *= 1.03) {
    const { top, ticks } = scaleOf(largest);
    expect([2, 3]).toContain(ticks.filter((tick) => tick > 0 && tick < top).length);
  }
});

test("a line has a gap where nothing was seen", () => {
  const points: Point[] = [
    [0, 1],
    [10, 2],
    [60, 2],
    [70, 1],
  ];
  expect(pathOf(points, range, 2, 15)).toBe("M0.0 50.0L100.0 0.0M600.0 0.0L700.0 50.0");
  expect(areaOf(points, range, 2, 15)).toBe(
    "M0.0 50.0L100.0 0.0L100.0 100L0.0 100zM600.0 0.0L700.0 50.0L700.0 100L600.0 100z",
  );
});

test("a layer lies on its base, and has the same gaps", () => {
  const line = (value: number) => [0, 10, 60].map((at): Point => [at, value]);
  expect(layerOf(line(2), line(1), range, 2, 15)).toBe("M0.0 0.0L100.0 0.0L100.0 50.0L0.0 50.0zM600.0 0.0L600.0 50.0z");
});

test.each([
  ["", ""],
  ["M1 2L3 4", ""],
  ["M1 2M3 4L5 6M7 8", "M1 2h0M7 8h0"],
])("the isolated points of %j", (path, dots) => {
  expect(dotsOf(path)).toBe(dots);
});

test("an old value is not the present one", () => {
  const points: Point[] = [
    [0, 1],
    [10, 2],
  ];
  expect(valueAt(points, 15, 10)).toBe(2);
  expect(valueAt(points, 40, 10)).toBeNull();
  expect(valueAt(points, -1, 10)).toBeNull();
  expect(xOf(25, range)).toBe(25);
});
