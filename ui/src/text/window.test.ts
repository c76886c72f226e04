import { expect, test } from "vitest";
import { windowText } from "./window";

test.each([
  ["write_requests_per_second", "last 1.5 s"],
  ["error_ratio", "last 1.5 s"],
  ["cpu_cores", "last 1.5 s"],
  ["wal_fsync_p99_seconds", "last 3 s"],
  ["probe_read_p50_seconds", "last 2 min 30 s"],
  ["peer_rtt_p99_seconds", "last 2 min 30 s"],
  ["db_growth_bytes_per_second", ""],
  ["watchers", ""],
])("the window of %s", (metric, text) => {
  expect(windowText(metric, { rates_seconds: 1.5, quantiles_seconds: 3, probes_seconds: 150 })).toBe(text);
  expect(windowText(metric, undefined)).toBe("");
});
