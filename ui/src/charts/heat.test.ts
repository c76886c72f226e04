import { expect, test } from "vitest";
import { heatPaths, SHADES, shadeOf } from "./heat";

test.each([
  [0, 0, 0],
  [0, 550, 0],
  [0.001, 550, 1],
  [38, 550, 4],
  [550, 550, SHADES],
  [900, 550, SHADES],
])("%d of %d has the shade %d", (value, highest, shade) => {
  expect(shadeOf(value, highest)).toBe(shade);
});

test("cells are cut to the range, and joined by shade", () => {
  const cell = (from: number, to: number, shade: number) => ({ from, to, shade });
  const cells = [cell(0, 100, 5), cell(90, 110, 1), cell(150, 160, 2), cell(190, 250, 1), cell(200, 300, 5)];
  expect(heatPaths(cells, { from: 100, to: 200 })).toEqual([
    [1, "M0.0 0H100.0V1H0.0zM900.0 0H1000.0V1H900.0z"],
    [2, "M500.0 0H600.0V1H500.0z"],
  ]);
});
