// The charts of the Metrics page, by group.
import { type Chart, chartOf } from "../../charts/metrics";
import { ROLE_METRICS } from "../../components/role_strip";

/** One metric of a chart. */
export interface Part extends Chart {
  tone: string;
}

/** Metrics that are drawn together. They have one unit. */
export interface Source {
  unit: string;
  /** How the members' values make the cluster's value. */
  total?: string;
  operation?: "reads" | "writes";
  parts: Part[];
}

export interface Panel {
  /** In links. */
  id: string;
  name: string;
  /**
   * "stack": the other parts add up to the first one. "quantiles": the highest first, the median last.
   * "members": a value of the whole cluster would hide which member is affected.
   */
  kind: "lines" | "stack" | "quantiles" | "members";
  /** The preferred one first. */
  sources: Source[];
  needsNodeExporter?: boolean;
  /** Shown after its name if it has no data. */
  needs?: string;
}

const part = (metric: string, name: string, tone = "m1", more: Partial<Chart> = {}): Part => ({
  ...chartOf(metric),
  name,
  tone,
  ...more,
});

const panel = (id: string, name: string, kind: Panel["kind"], unit: string, parts: Part[], total?: string): Panel => ({
  id,
  name,
  kind,
  sources: [{ unit, total, parts }],
});

const ofMembers = (id: string, name: string, unit: string, metric: string, more?: Partial<Chart>) =>
  panel(id, name, "members", unit, [part(metric, name, "m1", more)]);

const traffic = (id: string, name: string) =>
  panel(`${id}-traffic`, name, "lines", "per second", [
    part(`${id}_receive_bytes_per_second`, "in"),
    part(`${id}_send_bytes_per_second`, "out", "m2"),
  ]);

const latency = (origin: "server" | "probe", operation: "read" | "write"): Source => ({
  unit: `ms, ${origin}`,
  total: "slowest member",
  operation: `${operation}s`,
  parts: Object.entries({ p99: "strong", p95: "m1", p50: "m2" }).map(([quantile, tone]) =>
    part(`${origin}_${operation}_${quantile}_seconds`, quantile, tone),
  ),
});

export const LARGE: Panel[] = [
  panel("requests", "Requests", "stack", "started per second", [
    part("requests_per_second", "total", ""),
    part("range_requests_per_second", "Range", "m1"),
    part("put_requests_per_second", "Put", "m4"),
    part("delete_requests_per_second", "Delete", "warn"),
    part("txn_requests_per_second", "Txn", "m2"),
    part("lease_requests_per_second", "Lease", "m3"),
    part("other_requests_per_second", "other", "m5"),
  ]),
  {
    id: "latency",
    name: "Latency",
    kind: "quantiles",
    // By default, etcd measures whole writes only from 3.7 on.
    sources: [latency("server", "write"), latency("probe", "write"), latency("probe", "read")],
  },
  panel("errors", "Errors", "stack", "% of requests", [
    part("error_ratio", "total", ""),
    part("unavailable_ratio", "Unavailable", "crit"),
    part("deadline_exceeded_ratio", "DeadlineExceeded", "m3"),
    part("canceled_ratio", "Canceled", "warn"),
    part("resource_exhausted_ratio", "ResourceExhausted", "m1"),
    part("other_error_ratio", "other", "m5"),
  ]),
  panel(
    "database",
    "Database",
    "lines",
    "",
    [part("db_size_bytes", "file", "strong"), part("db_size_in_use_bytes", "in use")],
    "largest member",
  ),
];

export const GROUPS: Record<string, Panel[]> = {
  "Disk and raft": [
    ofMembers("wal-fsync", "WAL fsync", "p99, ms", "wal_fsync_p99_seconds"),
    ofMembers("backend-commit", "Backend commit", "p99, ms", "backend_commit_p99_seconds"),
    panel("proposals", "Proposals", "lines", "per second", [
      part("proposals_committed_per_second", "committed"),
      part("proposals_applied_per_second", "applied", "m2"),
      part("proposals_failed_per_second", "failed", "crit"),
    ]),
    ofMembers("proposals-pending", "Proposals pending", "", "proposals_pending"),
    // etcd does not time its proposals; the write probe is one.
    { id: "proposal-commit", name: "Proposal commit", kind: "quantiles", sources: [latency("probe", "write")] },
    ofMembers("peer-round-trip", "Peer round trip", "p99, ms", "peer_rtt_p99_seconds"),
    ofMembers("leader-changes", "Leader changes", "since start, with the first election", "leader_changes_seen_total"),
    {
      ...ofMembers("database-growth", "Database growth", "per hour", "db_growth_bytes_per_second", { factor: 3600 }),
      needs: "a trend needs 5 minutes of samples",
    },
  ],
  Resources: [
    ofMembers("cpu", "CPU", "cores", "cpu_cores"),
    ofMembers("memory", "Memory", "resident", "resident_memory_bytes"),
    ofMembers("file-descriptors", "File descriptors", "open", "open_fds"),
    traffic("client", "Client traffic"),
    traffic("peer", "Peer traffic"),
    { ...ofMembers("disk", "Free disk space", "", "disk_free_bytes"), needsNodeExporter: true },
    { ...traffic("host", "Host traffic"), needsNodeExporter: true },
  ],
  Clients: [
    panel("reads-and-writes", "Reads and writes", "lines", "started per second", [
      part("read_requests_per_second", "reads"),
      part("write_requests_per_second", "writes", "m2"),
    ]),
    panel("clients", "Connected clients", "lines", "estimate", [part("client_connections", "total")]),
    panel("watchers", "Watchers", "lines", "", [part("watchers", "total")]),
  ],
};

export const PANELS = [...LARGE, ...Object.values(GROUPS).flat()];

export const metricsIn = (panels: readonly Panel[]): string[] => [
  ...new Set(panels.flatMap(({ sources }) => sources.flatMap(({ parts }) => parts.map(({ metric }) => metric)))),
];

/** Requested for each member in both views. */
export const MEMBER_METRICS = [...ROLE_METRICS, ...metricsIn(PANELS.filter(({ kind }) => kind === "members"))];
export const OTHER_METRICS = metricsIn(PANELS.filter(({ kind }) => kind !== "members"));
