import { expect, test } from "vitest";
import type { ExceededLimit, MetricLimit } from "../data/types";
import { amountText, exceededBy, thresholdsOf, toDraw } from "./limits";

const FSYNC = "wal_fsync_p99_seconds";
const LIMITS: MetricLimit[] = [
  { metric: FSYNC, rule: "High", severity: "warning", above: 0.5, share_of: null },
  { metric: FSYNC, rule: "Slow", severity: "info", above: 0.01, share_of: null },
  { metric: "db_size_bytes", rule: "Quota", severity: "critical", above: 0.85, share_of: "db_quota_bytes" },
];

test.each([
  [FSYNC, "threshold 10 ms"],
  ["db_size_bytes", "critical threshold 1.70 GB"],
  ["cpu_cores", undefined],
])("%s is marked with: %s", (metric, text) => {
  const exceeded: ExceededLimit[] = [
    { metric: FSYNC, severity: "info", threshold: 0.01 },
    { metric: "db_size_bytes", severity: "critical", threshold: 1.7e9 },
  ];
  expect(exceededBy({ exceeded_limits: exceeded }, metric)?.text).toBe(text);
  expect(exceededBy(undefined, metric)).toBeUndefined();
});

test.each([
  ["error_ratio", 0.05, "5 %"],
  [FSYNC, 1, "1000 ms"],
  ["proposals_failed_per_second", 0.5, "0.5/s"],
  ["db_growth_bytes_per_second", 2000, "2.00 kB/s"],
  ["apply_lag_entries", 1000, "1000"],
])("a limit on %s of %d is shown as %s", (metric, value, text) => {
  expect(amountText(metric, value)).toBe(text);
});

test.each([
  [0.0001, undefined],
  [0.003, 0.01],
  [0.2, 0.01],
  [0.64, 0.5],
])("a chart up to %d s draws the limit %s", (largest, at) => {
  expect(toDraw(thresholdsOf(LIMITS, FSYNC), largest)?.at).toBe(at);
});
