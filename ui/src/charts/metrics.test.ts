import { expect, test } from "vitest";
import { CHARTS, chartOf, withValues } from "./metrics";

test.each([
  ["wal_fsync_p99_seconds", 0.64, "WAL fsync, p99: 640 ms, server"],
  ["db_size_bytes", 3.3e9, "Database size: 3.30 GB "],
  ["error_ratio", 0.05, "Failed requests: 5 %"],
  ["heartbeat_failures_per_second", 2, "Heartbeat failures: 2.00 per second"],
  ["up", 1, "Members up: 1 "],
])("the chart of %s", (metric, value, text) => {
  const chart = chartOf(metric);
  expect(`${chart.name}: ${chart.text(value * chart.factor)} ${chart.unit}`).toBe(text);
});

test.each([
  [null, "probe_write_p99_seconds"],
  [0, "server_write_p99_seconds"],
])("with a server-side write latency of %s, the chart shows %s", (value, metric) => {
  expect(withValues([CHARTS.writes], { server_write_p99_seconds: value })[0]?.metric).toBe(metric);
});
