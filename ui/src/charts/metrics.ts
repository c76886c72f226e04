// The charts of metrics: names and units.
import { digits, size } from "../text/units";

export interface Chart {
  metric: string;
  name: string;
  /** Below the name. */
  unit: string;
  /** From the unit of the API. */
  factor: number;
  text: (value: number) => string;
  tick?: (value: number) => string;
  /** Shown while the cluster has no value of `metric`. */
  fallback?: Chart;
}

/** The class of the colour of a member, by its position among the members. */
export const memberTone = (index: number) => (index < 5 ? `m${index + 1}` : "soft");

const ms = { factor: 1000, text: (value: number) => digits(value, value < 10 ? 2 : 3) };
const plain = { factor: 1, text: (value: number) => digits(value) };
const short = (value: number) => String(Number(digits(value)));
const bytes = { factor: 1, text: (value: number) => size(value), tick: (value: number) => size(value, 2) };

export const readChart = (quantile: string): Chart => ({
  metric: `probe_read_${quantile}_seconds`,
  name: `Read latency, ${quantile}`,
  unit: "ms, probe",
  ...ms,
});

/** By default, etcd measures whole writes only from 3.7 on. */
export function writeChart(quantile: string): Chart {
  const from = (source: string) => ({
    metric: `${source}_write_${quantile}_seconds`,
    name: `Write latency, ${quantile}`,
    unit: `ms, ${source}`,
    ...ms,
  });
  return { ...from("server"), fallback: from("probe") };
}

export const CHARTS = {
  reads: readChart("p99"),
  writes: writeChart("p99"),
  fsync: { metric: "wal_fsync_p99_seconds", name: "WAL fsync, p99", unit: "ms, server", ...ms },
  commit: { metric: "backend_commit_p99_seconds", name: "Backend commit, p99", unit: "ms, server", ...ms },
  behind: { metric: "apply_lag_entries", name: "Apply lag", unit: "entries", ...plain },
  cpu: { metric: "cpu_cores", name: "CPU", unit: "cores", ...plain },
  memory: { metric: "resident_memory_bytes", name: "Memory", unit: "resident", ...bytes },
} satisfies Record<string, Chart>;

/** The charts that have values, judged by the current ones. */
export const withValues = (charts: readonly Chart[], values: Record<string, number | null | undefined> = {}): Chart[] =>
  charts.flatMap((chart) =>
    chart.fallback && values[chart.metric] == null ? withValues([chart.fallback], values) : chart,
  );

/** All metrics that these charts may show. */
export const metricsOf = (charts: readonly Chart[]): string[] =>
  charts.flatMap(({ metric, fallback }) => [metric, ...(fallback ? metricsOf([fallback]) : [])]);

// The name of a metric ends with its unit.
const UNITS: [string, Pick<Chart, "unit" | "factor" | "text" | "tick">][] = [
  ["_bytes_per_second", { unit: "per second", ...bytes }],
  ["_per_second", { unit: "per second", ...plain }],
  ["_seconds", { unit: "ms", ...ms }],
  ["_bytes", { unit: "", ...bytes }],
  ["_ratio", { unit: "%", factor: 100, text: short }],
  ["", { unit: "", factor: 1, text: short }],
];
const NAMES: Record<string, string> = {
  client_receive_bytes_per_second: "Data from clients",
  client_send_bytes_per_second: "Data to clients",
  db_size_in_use_bytes: "Database in use",
  disk_free_bytes: "Free disk space",
  error_ratio: "Failed requests",
  rejected_ratio: "Rejected requests",
  leader_changes_seen_total: "Leader changes",
  peer_receive_bytes_per_second: "Data from peers",
  peer_rtt_p99_seconds: "Peer round trip, p99",
  probe_read_p50_seconds: "Read latency, median",
  scrape_duration_seconds: "Response time of /metrics",
  up: "Members up",
};
const WORDS: Record<string, string> = { db: "database", fds: "file descriptors", p50: "median", rtt: "round trip" };

/** The chart of any metric of the API. */
export function chartOf(metric: string): Chart {
  const known = Object.values<Chart>(CHARTS).find((chart) => chart.metric === metric);
  if (known) return known;
  const [suffix = "", unit] = UNITS.find(([end]) => metric.endsWith(end)) ?? [];
  const words = metric.slice(0, metric.length - suffix.length).split("_");
  const text = words.map((word) => WORDS[word] ?? word).join(" ");
  const name = NAMES[metric] ?? text.charAt(0).toUpperCase() + text.slice(1);
  return { metric, name, unit: "", ...plain, ...unit };
}
