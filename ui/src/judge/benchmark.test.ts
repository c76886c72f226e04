import { expect, test } from "vitest";
import {
  bandOf,
  baselineOf,
  comparisonText,
  countsOf,
  headlineOf,
  latencyCurve,
  type Progress,
  placeOf,
  progressOf,
  type Result,
  type Run,
  settingsOf,
  targetsOf,
} from "./benchmark";

const result = {
  throughput: 326.4,
  latency: { p50_ms: 10, p99_ms: 35.9 },
  targets: [],
  operations: [
    {
      name: "write",
      counted: true,
      histogram_ms: [
        [2, 99],
        [50, 1],
      ],
    },
    { name: "setup", counted: false, histogram_ms: [[900, 5]] },
  ],
} as unknown as Result;
const run = (changes: Partial<Run>): Run =>
  ({ state: "finished", settings: {}, result, comparison: null, progress: null, error: null, ...changes }) as Run;

test("the slow tail has as much room as the rest", () => {
  expect([0, 0.9, 0.99, 0.9999, 1].map((each) => Math.round(100 * placeOf(each)))).toEqual([0, 25, 50, 100, 100]);
});

test("operations that were dropped are counted", () => {
  const counts = { ...result, successful: 5458, failed: 0 };
  expect(countsOf({ ...counts, client: { dropped: 543 } })).toBe(
    "Of 6001 operations, 5458 succeeded, 0 failed and 543 were dropped.",
  );
  expect(countsOf(counts)).toBe("Of 5458 operations, 5458 succeeded and 0 failed.");
});

test("the curve has only operations that count", () => {
  const curve = latencyCurve(result);
  expect(curve.map(([, ms]) => ms)).toEqual([2, 50]);
  expect(curve[1]?.[0]).toBeGreaterThan(placeOf(0.99));
});

test("earlier runs count only with the same load", () => {
  const runs = [
    ["09:00", "200", "30s"],
    ["10:00", "200", "60s"],
    ["11:00", "500", "30s"],
    ["12:00", "200", "30s"],
    ["13:00", "200", "30s"],
  ].map(([at, rate, duration]) => run({ started_at: `${at}`, settings: { rate, duration } } as Partial<Run>));
  const names = (index: number) => baselineOf(runs[index] as Run, runs).map((each) => each.started_at);
  expect(names(3)).toEqual(["10:00", "09:00"]);
  expect(names(2)).toEqual([]);
});

test("the band lies between the fastest and the slowest run, as far as all have values", () => {
  const slower = { operations: [{ name: "write", counted: true, histogram_ms: [[4, 100]] }] } as unknown as Result;
  const band = bandOf([result, slower]);
  expect(band[0]).toEqual({ place: 0, low: 2, high: 4 });
  expect(band.at(-1)?.place).toBeLessThanOrEqual(placeOf(0.995));
  expect(bandOf([])).toEqual([]);
});

const withP99 = (outcome: string, more = {}) =>
  run({ result: { ...result, targets: [{ name: "P99", outcome }], ...more } as Result });

test.each<[Run, string | null, string]>([
  [run({}), null, "Finished."],
  [withP99("met"), null, "Fast enough."],
  [withP99("met"), "cannot say", "Fast enough."],
  [withP99("met"), "better", "Faster than before."],
  [withP99("met"), "worse", "Slower than before."],
  [withP99("missed"), "better", "Too slow."],
  [withP99("not judged"), null, "Finished."],
  [withP99("met", { failed: 2 }), null, "2 operations failed."],
  [withP99("met", { client: { limited: "busy" } }), null, "The load generator was the bottleneck."],
])("headline %#", (given, verdict, text) => {
  expect(headlineOf(given, verdict)).toEqual([text, "P99 is 35.9 ms at 326 operations per second."]);
});

test("a cancelled run has no figures in its headline", () => {
  expect(headlineOf(run({ state: "cancelled" }), null)).toEqual(["The benchmark was cancelled.", ""]);
});

test.each([
  ["worse", 1, "Compared with run 3, P99 went from 21.4 to 28.1 ms."],
  ["no difference", 1, "There is no significant change from run 3."],
  ["cannot say", 1, "The comparison with run 3 is inconclusive."],
  ["cannot say", null, "The comparison with run 3 is inconclusive: it needs runs of over 20 s."],
])("a comparison that is %j", (verdict, low, text) => {
  const values = [{ name: "P99", unit: "ms", before: 21.4, after: 28.1, low, high: 2, verdict }];
  expect(comparisonText({ verdict, values }, "run 3")).toBe(text);
});

test("the progress never goes back", () => {
  const phases = ["connecting", "preparing", "warming up", "measuring", "cleaning up"];
  const done = phases.map((phase) => progressOf({ phase, done: 0.5, rate: 1, p99_ms: null } as Progress).done);
  expect(done).toEqual([0, 0, 0, 0.5, 1]);
});

test.each([
  [{}, false, "missed", ["write rate", "P99"]],
  [{ rate: "100" }, false, "not judged", ["P99"]],
  [{ rate: "100" }, true, "not judged", ["P99"]],
  [{ rate: "30000" }, true, "missed", ["write rate", "P99"]],
])(
  "the targets of a run with %j, if the rate's target is enforced (%s) and %s",
  (settings, enforced, outcome, names) => {
    const targets = [{ name: "write rate", enforced, outcome }, { name: "P99" }];
    const shown = targetsOf(run({ settings, result: { targets } as Result }));
    expect(shown.map(({ name }) => name)).toEqual(names);
  },
);

test.each<[string | null, Record<string, string>, Record<string, string>]>([
  ["range", { ops: "50", value_size: "1KiB" }, { type: "range", ops: "50", value_size: "1KiB" }],
  ["mixed", { rate: "200", prefix: "/scheduled/", clear_prefix: "true" }, { type: "mixed", rate: "200" }],
  [null, { preset: "s" }, { preset: "s" }],
])("a run of the type %s is repeated with all settings that the API takes", (type, settings, repeated) => {
  expect(settingsOf({ type, settings })).toEqual(repeated);
});
