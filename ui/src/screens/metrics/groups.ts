// The charts of the Metrics page, by group.
import { CHARTS, type Chart, chartOf, metricsOf, readChart, writeChart } from "../../charts/metrics";

const chart = (metric: string, name: string, more: Partial<Chart> = {}): Chart => ({
  ...chartOf(metric),
  name,
  ...more,
});

const OF_HOST = { needs: "Requires node_exporter: set node_exporter_url." };
const QUANTILES = ["p50", "p95", "p99"];
const STARTED = { unit: "started per second" };

export const GROUPS: Record<string, Chart[]> = {
  Health: [chart("peer_rtt_p99_seconds", "Peer round trip, p99")],
  Resources: [
    CHARTS.cpu,
    CHARTS.memory,
    chart("open_fds", "File descriptors", { unit: "open" }),
    chart("disk_free_bytes", "Free disk space", OF_HOST),
    chart("client_receive_bytes_per_second", "Client traffic in"),
    chart("client_send_bytes_per_second", "Client traffic out"),
    chart("peer_receive_bytes_per_second", "Peer traffic in"),
    chart("peer_send_bytes_per_second", "Peer traffic out"),
    chart("host_receive_bytes_per_second", "Host traffic in", OF_HOST),
    chart("host_send_bytes_per_second", "Host traffic out", OF_HOST),
  ],
  Requests: [
    chart("requests_per_second", "All requests", STARTED),
    chart("read_requests_per_second", "Reads", STARTED),
    chart("write_requests_per_second", "Writes", STARTED),
    chart("error_ratio", "Error rate"),
    ...QUANTILES.map(readChart),
    ...QUANTILES.map(writeChart),
  ],
  etcd: [
    // etcd does not time its proposals; the write probe is one.
    chart("probe_write_p99_seconds", "Proposal commit, p99", { unit: "ms, probe" }),
    CHARTS.fsync,
    CHARTS.commit,
    chart("db_size_bytes", "Database size"),
    chart("db_growth_bytes_per_second", "Database growth", { unit: "per hour", factor: 3600 }),
    chart("proposals_committed_per_second", "Proposals committed"),
    chart("proposals_applied_per_second", "Proposals applied"),
    chart("proposals_pending", "Proposals pending"),
    chart("proposals_failed_per_second", "Proposals failed"),
    chart("watchers", "Watchers"),
    chart("client_connections", "Connected clients", { unit: "estimate" }),
    chart("leader_changes_seen_total", "Leader changes", { unit: "since member start, including the first election" }),
  ],
};

export const SHOWN = Object.values(GROUPS).flat();
export const SHOWN_METRICS = [...new Set(["up", "is_leader", ...metricsOf(SHOWN)])];
