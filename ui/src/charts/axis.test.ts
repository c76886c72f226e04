import { expect, test } from "vitest";
import { placed } from "./axis";
import { spacedMarks } from "./plot";

const marks = [
  { at: 22, text: "infra3 went down", tone: "crit" },
  { at: 95, text: "leader changed", tone: "" },
  { at: 20, text: "benchmark", tone: "" },
] as const;

test.each([
  [1000, ["infra3 went down", "leader changed", "benchmark"]],
  [200, ["infra3 went down"]],
  [60, []],
])("labels in a chart of %i pixels", (width, texts) => {
  expect(placed(marks, { from: 0, to: 100 }, width).map((label) => label.text)).toEqual(texts);
});

test("of marks at nearly the same place, the worst is drawn", () => {
  const texts = (to: number) => spacedMarks(marks, { from: 0, to }).map((mark) => mark.text);
  expect(texts(50)).toEqual(["infra3 went down", "benchmark"]);
  expect(texts(1000)).toEqual(["infra3 went down", "leader changed"]);
});

test("with more rows, lines that are close have their labels too", () => {
  const restarts = [50, 53, 56, 59].map((at) => ({ at, text: `m${at} restarted`, tone: "warn" as const }));
  expect(placed(restarts, { from: 0, to: 100 }, 600).length).toBeLessThan(4);
  expect(placed(restarts, { from: 0, to: 100 }, 600, 4)).toHaveLength(4);
});

test("a label does not cover another line of its colour", () => {
  const alarms = [92, 86].map((at) => ({ at, text: `alarm at ${at}`, tone: "crit" as const }));
  expect(placed(alarms, { from: 0, to: 100 }, 600).map((label) => label.at)).toEqual([86]);
});
