// A monitor that exists only as answers: states that real clusters take long to reach, or that need hundreds of them.
// Usage: node tests/fake_api.mjs [PORT [ALERTS]]
import { readFileSync } from "node:fs";
import { createServer } from "node:http";
import { fileURLToPath } from "node:url";
import { incidentId, incidentsOf, storyOf } from "./fake_incidents.mjs";
import { FakeMaintenance } from "./fake_maintenance.mjs";
import { writeHistory } from "./fake_writes.mjs";

const HOUR = 3_600_000;

/** Names that etcd and the configuration accept, and that a page must not interpret. */
export const HOSTILE = [
  `<img src=x onerror="alert(1)">`,
  `a/b?c#d%2F&e=1`,
  `__proto__`,
  `'"\`\\\u202egnp.exe`,
  `${"long".repeat(30)}`,
];

/** What is wrong with the monitor; tests change it while it runs. */
export const faults = {
  /** Of its clock against that of the browser, in milliseconds. */
  skew: 0,
  /** Of each answer, in milliseconds. */
  delay: 0,
  /** Status of all answers that begin with `path`; 0: none fails. */
  status: 0,
  path: "/",
  /** All is null that can be null. */
  nulls: false,
  /** How fast its clock runs; alerts come and go then. */
  speed: 1,
};
const started = Date.now();
const time = () => started + faults.skew + (Date.now() - started) * faults.speed;

/** Numbers that look measured and are the same in every run. */
export function noise(seed) {
  let state = seed * 2_654_435_761;
  return () => {
    state = (state * 1_103_515_245 + 12_345) % 2_147_483_648;
    return state / 2_147_483_648;
  };
}

const hex = (number) => {
  const random = noise(number + 7);
  return Array.from({ length: 16 }, () => Math.floor(random() * 16).toString(16)).join("");
};
/** The contract's answer with null wherever it allows null. */
const contract = JSON.parse(readFileSync(new URL("../../src/services/api/openapi.json", import.meta.url), "utf8"));
function withNulls(value, schema) {
  const known = schema?.$ref ? contract.components.schemas[schema.$ref.split("/").at(-1)] : schema;
  const types = [known?.type, ...(known?.oneOf ?? []).map((each) => each.type)].flat();
  if (types.includes("null") || known === undefined) return known === undefined ? value : null;
  if (Array.isArray(value)) return value.map((each) => withNulls(each, known.items));
  if (typeof value !== "object" || value === null) return value;
  return Object.fromEntries(
    Object.entries(value).map(([name, each]) => [
      name,
      withNulls(each, known.properties?.[name] ?? known.additionalProperties),
    ]),
  );
}
const schemaOf = (path) =>
  contract.paths[path]?.get?.responses?.["200"]?.content?.["application/json"]?.schema ??
  (path.startsWith("/api/v1/alerts/") ? { $ref: "#/components/schemas/AlertStory" } : undefined);

/** What is longer ago than a minute stays the same for a minute. */
function ago(ms) {
  const at = time() - ms;
  return new Date(Math.abs(ms) < 60_000 ? at : Math.floor(at / 60_000) * 60_000).toISOString();
}
const secondsSince = (at) => Math.round((time() - Date.parse(at)) / 1000);

/** @param kind healthy, expiring, slow, down, split, lost or unknown */
export function cluster(name, kind = "healthy", size = 3) {
  const members = Array.from({ length: size }, (_, index) => {
    const down = (kind === "down" && index === size - 1) || (kind === "lost" && index > 0);
    const cut = kind === "split" && index >= size - 2;
    return {
      name: `infra${index + 1}`,
      id_hex: hex(index + name.length * 100),
      down,
      cut,
      leads: index === 1 && kind !== "lost",
      led: index === 1,
    };
  });
  return { name, kind, members, since: kind === "split" ? 3 * 60_000 : 17 * 60_000 };
}

const quorum = (each) => Math.floor(each.members.length / 2) + 1;
const up = (each) => each.members.filter((member) => !member.down).length;

function verdicts(each) {
  const of = (check, severity, subject, summary, detail = "") => ({
    check,
    severity,
    member_id: null,
    member_id_hex: null,
    subject,
    summary,
    detail,
    since: ago(each.since),
    since_seconds: secondsSince(ago(each.since)),
    runbook: `docs/runbooks/${check}.md`,
  });
  const last = each.members.at(-1).name;
  switch (each.kind) {
    case "down":
      return [
        of(
          "MemberUnreachable",
          "warning",
          last,
          `${last} of ${each.name} is down. The cluster still works, but stops if one more member fails.`,
          "Its host refuses the connection: etcd is not running there.",
        ),
      ];
    case "lost":
      return [
        of(
          "QuorumLost",
          "critical",
          each.name,
          `${each.name} has lost quorum: 1 of ${each.members.length} voters is alive.`,
        ),
      ];
    case "split":
      return [
        of(
          "Partition",
          "warning",
          each.name,
          "infra4 and infra5 are cut off from infra1, infra2 and infra3. Clients that use them get errors.",
        ),
      ];
    case "slow":
      return [of("FsyncSlow", "warning", "infra2", `The disk of infra2 of ${each.name} is slow.`)];
    case "expiring":
      return [of("CertificateExpiry", "warning", last, `The certificate of ${last} expires in 11 days.`)];
    case "unknown":
      return [
        of("MonitorIsolated", "warning", each.name, "None of the members is responding: this monitor may be cut off."),
      ];
    default:
      return [];
  }
}

function headline(each) {
  const of = (text, impact, tone, until = null) => ({
    text,
    impact,
    tone,
    since: tone === "ok" ? null : ago(each.since),
    until,
  });
  const last = each.members.at(-1).name;
  const spare = up(each) - quorum(each);
  switch (each.kind) {
    case "lost":
      return of("Quorum is lost.", "All writes have failed since {since}.", "critical");
    case "down":
      return of(
        spare > 0 ? "One member is down." : "One more failure stops the cluster.",
        `Applications work. ${last} has been down since {since}.`,
        "critical",
      );
    case "split":
      return of("The network is partitioned.", "Requests to infra4 and infra5 have failed since {since}.", "warning");
    case "slow":
      return of("Writes are slow.", "1 write in 100 has taken over 0.14 s since {since}.", "warning");
    case "unknown":
      return of("Status unknown.", "No member has responded since {since}. Applications may still work.", "unknown");
    case "expiring":
      return of(
        "A certificate is valid only until {until}.",
        "Applications work until then.",
        "notice",
        ago(-11 * 24 * HOUR),
      );
    default:
      return of(
        "Healthy.",
        spare > 1 ? `Tolerates the loss of ${spare} members.` : "Tolerates the loss of 1 member.",
        "ok",
      );
  }
}

export function alerts(each) {
  const found = verdicts(each);
  const [first] = found;
  const others = first
    ? Array.from({ length: each.more ?? 0 }, (_, index) => ({ ...first, subject: `m${index}` }))
    : [];
  return [...found, ...others].map((verdict, index) => ({
    id: Buffer.from(`${verdict.check} ${each.name}`).toString("hex").slice(-24) + index,
    cluster: each.name,
    rule: verdict.check,
    subject: verdict.subject,
    severity: each.kind === "down" ? "critical" : verdict.severity,
    state: "firing",
    headline: headline(each),
    summary: verdict.summary,
    detail: verdict.detail,
    value: null,
    threshold: null,
    unit: null,
    metric: "up",
    metric_threshold: null,
    labels: {},
    runbook: null,
    incident_id: incidentId(each.name),
    next: status(each).next,
    pending_since: verdict.since,
    firing_since: verdict.since,
    resolved_at: null,
  }));
}

/** By the id of the alert; tests add some. */
const acknowledgements = new Map();

function acknowledge(id, { by, comment = null }) {
  acknowledgements.set(id, { alert_id: id, by, comment, at: ago(0), until: null });
  return acknowledgements.get(id);
}

/** With what only the list of a cluster's alerts has. */
const listed = (each) =>
  alerts(each).map((alert, rank) => ({
    ...alert,
    muted_by: null,
    acknowledgement: acknowledgements.get(alert.id) ?? null,
    notified: ["PagerDuty", "Slack"],
    rank,
  }));

/** The kinds of clusters, the least urgent first. */
const BY_URGENCY = ["healthy", "expiring", "slow", "split", "unknown", "down", "lost"];

function summary(each) {
  const found = verdicts(each);
  const unknown = each.kind === "unknown";
  return {
    name: each.name,
    state: unknown ? "unknown" : found.length ? "unhealthy" : "healthy",
    headline: headline(each),
    healthy: !found.length,
    cluster_id: 1,
    cluster_id_hex: "1",
    member_count: each.members.length,
    available: unknown ? null : up(each),
    quorum_size: quorum(each),
    has_quorum: unknown ? null : up(each) >= quorum(each),
    leader_id: null,
    leader_id_hex: each.members.find((member) => member.leads)?.id_hex ?? null,
    leader: each.members.find((member) => member.leads)?.name ?? null,
    version_min: "3.6.12",
    version_max: "3.6.12",
    verdicts: found.length,
    alerts_firing: found.length,
    open_incidents: { count: Math.min(1, found.length), worst: found[0]?.severity ?? null },
    failures_tolerated: unknown ? null : each.kind === "split" ? 0 : Math.max(0, up(each) - quorum(each)),
    partition: each.kind === "split" ? "split" : "none",
    worst: found[0]?.summary ?? null,
    worst_severity: (each.kind === "down" ? "critical" : found[0]?.severity) ?? null,
    urgency: 100 * BY_URGENCY.indexOf(each.kind) - (each.kind === "down" ? each.members.length : 0),
    timestamp: ago(0),
  };
}

function nextStep(each) {
  const last = each.members.at(-1).name;
  const of = (text, host, command, touches) => ({ text, host, command, touches, runbook: null });
  const start = "sudo systemctl start etcd; journalctl -u etcd -n 50 --no-pager";
  switch (each.kind) {
    case "down":
      return of(
        `Start ${last}, and do not restart anything else until it is back.`,
        "10.20.3.14",
        start,
        `${last} only`,
      );
    case "lost":
      return of("Start infra2. With 2 members up, applications can write again.", "10.40.2.12", start, "infra2 only");
    case "slow":
      return of(
        "Let another member lead until the disk of infra2 is fast again.",
        null,
        `etcdctl --endpoints=https://10.20.2.12:2379 move-leader ${each.members[0].id_hex}`,
        "infra1 leads. Writes stop for about 1 s",
      );
    case "split":
      return of(
        "See whether the peer port gets through.",
        "10.30.1.11",
        "nc -vz 10.30.4.14 2380; nc -vz 10.30.5.15 2380",
        "nothing",
      );
    default:
      return null;
  }
}

function status(each) {
  const split = each.kind === "split";
  const sides = [each.members.filter((m) => !m.cut), each.members.filter((m) => m.cut)].map((side) =>
    side.map((m) => m.name),
  );
  return {
    ...summary(each),
    cluster: each.name,
    voters: each.members.length,
    learners: 0,
    has_leader: each.kind !== "lost",
    leader_changes: 1,
    last_leader_change: null,
    network_partition: split,
    alarms: [],
    last_check: ago(1000),
    view_version: Date.now(),
    member_list_age_seconds: 1,
    leader_disputed: false,
    split_brain: false,
    partition: {
      kind: split ? "split" : "none",
      suspected: false,
      text: verdicts(each)[0]?.summary ?? null,
      cut_links: [],
      groups: split ? sides : [],
      cut_off: split ? sides[1] : [],
    },
    verdicts: verdicts(each),
    findings: verdicts(each).map(({ check, subject, severity, summary, detail }) => ({
      rule: check,
      subject,
      severity,
      text: detail || summary,
    })),
    ended: null,
    incident_id: each.kind === "healthy" ? null : incidentId(each.name),
    backup: {
      state: "known",
      last: ago(3 * HOUR),
      source: "/backup/snapshot-1100.db",
      trouble: null,
      verification: each.kind === "lost" ? "not verified: needs etcd 3.6" : "restored",
      restore_seconds: 42,
    },
    ...forecasts(),
    endpoints: [],
    monitor: {
      // With a fast clock, every answer is late.
      pulse_on: faults.speed === 1,
      pulse_rounds: 1,
      voided: 0,
      round_void: false,
      missed_ticks: 0,
      loop_lag_ms: 0,
      auth_required: false,
      login_error: null,
    },
    next: nextStep(each),
  };
}

function display(each, member) {
  const of = (state, tone, seconds, problem = null) => ({
    state,
    tone,
    since_seconds: seconds,
    headline: problem,
    lag_severity: null,
    certificate_severity: each.kind === "expiring" && member === each.members.at(-1) ? "warning" : null,
  });
  const lasted = secondsSince(ago(each.since));
  if (member.down) return of("unreachable", "critical", lasted);
  if (member.cut) return of("cut_off", "warning", lasted);
  if (each.kind === "lost") return of("no_leader", "warning", null);
  if (each.kind === "slow" && member.name === "infra2") return of("alerting", "warning", lasted, headline(each));
  return of("up", "ok", 41 * 86_400);
}

function members(each) {
  const pulse = { ok: true, at: ago(400), rtt_ms: 1.9, error: null };
  return each.members.map((member, index) => ({
    id: 1,
    id_hex: member.id_hex,
    name: member.name,
    role: member.leads ? "leader" : "follower",
    voter: true,
    endpoint: `https://10.20.3.1${index}:2379`,
    client_urls: [`https://10.20.3.1${index}:2379`],
    peer_urls: [],
    fallback: false,
    fallback_reason: null,
    answered_by: null,
    answered_by_hex: null,
    state: member.down ? "down" : "serving",
    state_since: null,
    responds: !member.down,
    reach: member.down ? "unreachable" : "reachable",
    cause: member.down ? "refused" : null,
    reason: null,
    since: ago(each.since),
    since_seconds: secondsSince(ago(each.since)),
    healthy: !member.down,
    lag: member.down ? null : member.cut ? 61_204 : 0,
    restarts_15m: 0,
    display: display(each, member),
    version: "3.6.12",
    storage_version: "3.6.0",
    db_size: [3.28e9, 3.3e9, 2.57e9][index % 3],
    db_size_in_use: 2.36e9,
    db_quota: 8_589_934_592,
    raft_term: 17,
    raft_index: 61_530_418,
    raft_applied_index: 61_530_411,
    revision: 48_213_377,
    rtt_ms: 1.9,
    errors: [],
    last_pulse: pulse,
    missed: 0,
    link: {
      state: member.down ? "down" : "up",
      since: ago(41 * 24 * HOUR),
      connects: 1,
      failures: 0,
      last_error: null,
    },
    reads: { linearizable: pulse, serializable: pulse },
    write_probe: pulse,
    metrics_url: null,
    metrics_ok: !member.down,
    metrics_age_seconds: 4,
    metrics_error: null,
    last_error: null,
    certificates: [
      {
        where: "client URL",
        subject: "etcd",
        issuer: "prod-eu etcd CA",
        not_before: ago(0),
        not_after: ago(-212 * 24 * HOUR),
        days_left: 212.4,
      },
    ],
  }));
}

const VALUES = {
  up: 1,
  is_leader: 0,
  read_requests_per_second: 1840,
  write_requests_per_second: 312,
  requests_per_second: 620,
  range_requests_per_second: 400,
  txn_requests_per_second: 220,
  error_ratio: 0,
  rejected_ratio: 0,
  probe_read_p99_seconds: 0.0039,
  probe_read_p50_seconds: 0.002,
  probe_write_p99_seconds: 0.0071,
  server_write_p99_seconds: 0.0071,
  wal_fsync_p99_seconds: 0.0031,
  backend_commit_p99_seconds: 0.0064,
  peer_rtt_p99_seconds: 0.0012,
  cpu_cores: 0.31,
  resident_memory_bytes: 1.92e9,
  db_size_bytes: 3.3e9,
  apply_lag_entries: 1,
  keys: 412_906,
  watchers: 3184,
  slow_watchers: 0,
  leases: 1207,
  open_fds: 412,
  max_fds: 65_536,
  disk_free_bytes: 61e9,
  disk_total_bytes: 107e9,
  db_growth_bytes_per_second: 290,
};

/** 8 of 10 forecasts lie between the first two, in days from now. */
function forecast(earliest, latest, text) {
  const at = (days) => ago(-days * 24 * HOUR);
  const expected = at((earliest + latest) / 2);
  return {
    earliest: at(earliest),
    expected,
    latest: at(latest),
    member: "infra2",
    based_on_seconds: 30 * 86_400,
    text,
  };
}
const forecasts = () => ({
  db_full_at: forecast(194, 239, "full in 6 to 8 months"),
  disk_full_at: { ...forecast(0, 0, "not full within a year"), earliest: null, expected: null, latest: null },
  fd_limit_at: null,
});

function current(each) {
  const isStopped = each.kind === "lost";
  const failing = { reads: isStopped, writes: isStopped };
  const values = {
    ...VALUES,
    ...(isStopped ? { write_requests_per_second: 6, read_requests_per_second: 92, probe_read_p99_seconds: null } : {}),
    process_start_time_seconds: time() / 1000 - 41 * 86_400,
  };
  const exceeded =
    each.name === "edge-012" ? [{ metric: "wal_fsync_p99_seconds", severity: "warning", threshold: 0.002 }] : [];
  return {
    timestamp: ago(0),
    cluster: each.name,
    view_version: 1,
    request_rate: 2152,
    read_latency_p50: 2,
    read_latency_p95: 3,
    read_latency_p99: 3.9,
    write_latency_p50: 4,
    write_latency_p95: 6,
    write_latency_p99: 7.1,
    db_size: 3.3e9,
    db_size_in_use: 2.36e9,
    db_quota: 8_589_934_592,
    db_growth_bytes_per_second: 290,
    ...forecasts(),
    error_ratio: 0,
    failing_method: null,
    rejected_ratio: 0,
    rejected: [],
    sources: { read_latency: "probe", write_latency: "probe" },
    probes: {
      read: { samples: 200, missing_for_p95: 0, missing_for_p99: 0, unavailable: null },
      write: { samples: 200, missing_for_p95: 0, missing_for_p99: 0, unavailable: null },
    },
    windows: { rates_seconds: 30, quantiles_seconds: 60, probes_seconds: 60 },
    failing,
    totals: values,
    exceeded_limits: exceeded,
    members: each.members.map((member) => ({
      id: 1,
      id_hex: member.id_hex,
      name: member.name,
      metrics: values,
      exceeded_limits: exceeded,
      failing,
      sources: {},
      scrapes: 1,
      scrape_failures: 0,
      malformed_lines: 0,
    })),
  };
}

function history(each, parameters) {
  const metrics = parameters.get("metric").split(",");
  const timeOf = (name, otherwise) => {
    const text = parameters.get(name) ?? otherwise;
    return /^\d+(\.\d+)?s$/.test(text) ? time() - 1000 * Number.parseFloat(text) : Date.parse(text);
  };
  const last = Math.min(time(), timeOf("to", "0s"));
  const length = last - timeOf("from", "3600s");
  const step = Math.max(12_000, length / 300);
  const end = Math.floor(last / step) * step;
  const series = (metric, member, index) => {
    // Another hour has other values.
    const random = noise(index + metric.length + Math.floor(end / HOUR));
    let drift = 0;
    const points = [];
    for (let at = end - length; at <= end; at += step) {
      drift = drift * 0.8 + random() - 0.5;
      const gone = member?.down && time() - at < each.since;
      const isStopped = each.kind === "lost" && time() - at < each.since;
      const steady = {
        up: gone ? 0 : 1,
        state_code: gone ? 6 : 1,
        is_leader: member?.led && !isStopped ? 1 : 0,
        ...(isStopped ? { write_requests_per_second: 0 } : {}),
        db_size_bytes: VALUES.db_size_bytes * (1 - (time() - at) / 4e10),
      }[metric];
      if (gone && metric !== "up" && metric !== "state_code") continue;
      const usual = VALUES[metric] * (isStopped && metric.startsWith("read_") ? 0.05 : 1);
      const value = steady ?? usual * (1 + 0.08 * drift + (random() > 0.99 ? 1.5 : 0));
      points.push([new Date(at).toISOString(), value, value, value, value, 1]);
    }
    return {
      ...(metrics.length > 1 ? { metric } : {}),
      member_id: member ? 1 : null,
      member_id_hex: member?.id_hex ?? null,
      member: member?.name ?? "cluster",
      points,
    };
  };
  const members = parameters.get("member") === "cluster" ? [] : each.members;
  const rows = metrics.flatMap((metric) => [
    series(metric, null, 0),
    ...members.map((member, index) => series(metric, member, index)),
  ]);
  return {
    cluster: each.name,
    metric: metrics.join(","),
    from: "",
    to: "",
    step_seconds: step / 1000,
    finest: "raw",
    coarsest: "raw",
    columns: [],
    series: rows,
  };
}

function peers(each) {
  const matrix = each.members.map((row, i) => ({
    id: 1,
    id_hex: row.id_hex,
    name: row.name,
    peers: each.members.map((column, j) => ({
      id: 1,
      id_hex: column.id_hex,
      name: column.name,
      rtt_ms: i === j ? null : 0.6 + 0.3 * Math.abs(i - j),
      state: i === j ? "self" : row.cut !== column.cut ? "cut" : row.down || column.down ? "unknown" : "up",
    })),
  }));
  return { cluster: each.name, view_version: 1, timestamp: ago(0), member_count: each.members.length, matrix };
}

function events(each, parameters) {
  const of = (minutes, type, severity, text, member = null) => ({
    at: ago(minutes * 60_000),
    type,
    severity,
    cluster: each.name,
    member_id: null,
    member_id_hex: null,
    member,
    subject: member ?? each.name,
    text,
    detail: null,
  });
  if (parameters.get("type") === "benchmark_ended") {
    return benchmarks(each).map((run) => ({ ...of(0, "benchmark_ended", "info", ""), at: run.ended_at, detail: run }));
  }
  const last = each.members.at(-1).name;
  const isDown = each.kind === "down" || each.kind === "lost";
  const trouble = isDown ? [of(17, "member_down", "critical", `${last} is unreachable (refused)`, last)] : [];
  if (each.kind === "lost") trouble.push(of(18, "member_down", "warning", "infra2 is unreachable (refused)", "infra2"));
  return [
    ...trouble,
    of(18, "benchmark_ended", "info", "benchmark of 60 s ended: no difference"),
    of(39, "defrag_ended", "info", "infra3 finished defragmenting: 3.28 to 2.57 GB", "infra3"),
    of(7000, "leader_changed", "info", "the leader changed from infra1 to infra2: restarted"),
  ];
}

const PREFIXES = { events: 968, pods: 402, secrets: 271, configmaps: 188, leases: 74, endpointslices: 61, nodes: 31 };

function prefixes(each, parameters) {
  const under = parameters.get("under") ?? "";
  const rows = Object.entries(PREFIXES).map(([name, megabytes]) => ({
    prefix: `/registry/${name}/`,
    prefix_base64: null,
    keys: megabytes * 190,
    bytes: megabytes * 1e6,
  }));
  const sum = (name) => rows.reduce((total, row) => total + row[name], 0);
  return {
    cluster: each.name,
    under,
    under_base64: null,
    revision: 48_211_907,
    read_from: "infra3",
    took_seconds: 6.2,
    keys: sum("keys"),
    bytes: sum("bytes"),
    prefixes: rows,
  };
}

const GROWTH = { events: 31e6, pods: 4e5, secrets: 1e5, configmaps: 0, leases: 0, endpointslices: -2e5, nodes: 0 };

function prefixHistory(each) {
  const { prefixes: rows, ...all } = prefixes(each, new URLSearchParams());
  return {
    cluster: each.name,
    measured_at: ago(2 * HOUR),
    outdated: null,
    next_at: ago(-4 * HOUR),
    problem: null,
    progress: null,
    from: ago(168 * HOUR),
    keys: all.keys,
    bytes: all.bytes,
    growth_bytes: 7 * 313e5,
    growth_keys: 400,
    growth_bytes_per_day: 313e5,
    writes_per_second: 302,
    times: [],
    prefixes: rows.map((row) => {
      const resource = row.prefix.split("/")[2];
      const growth = GROWTH[resource];
      return {
        prefix: row.prefix,
        resource,
        keys: row.keys,
        bytes: row.bytes,
        growth_bytes: 7 * growth,
        growth_keys: 0,
        growth_bytes_per_day: growth,
        writes_per_second: Math.abs(growth) / 1e6,
        bytes_over_time: [],
        keys_over_time: [],
        parts: [],
      };
    }),
  };
}

function deletions(each) {
  const of = (name, index) => ({
    at: ago((index + 3) * HOUR),
    revision: 48_210_000 - index,
    target: `namespace/${name}`,
    keys: null,
    prefixes: [],
    summary: `The namespace ${name} was deleted from ${each.name}.`,
    backup: `${each.name}-3h.db`,
    recovery: `The deleted values are saved in backup ${each.name}-3h.db.`,
    command: `etcd-monitor ctl --cluster=${each.name} undelete namespace/${name} --deletion=${48_210_000 - index}`,
  });
  return {
    cluster: each.name,
    search_command: `etcd-monitor ctl --cluster=${each.name} deletions`,
    deletions: each.name === "prod-eu" ? ["shop", "ci-1", "ci-2", "ci-3"].map(of) : [],
  };
}

function changeLog(each) {
  const covered = (from, until, proven) => ({
    from: ago(from * HOUR),
    until: ago(until * HOUR),
    first_revision: 48_213_377 - from * 1000,
    last_revision: 48_213_377 - Math.ceil(until * 1000),
    backup: `${each.name}-${from}h.db`,
    proof: proven ? "proven" : "not_proven",
    proven_until: proven ? ago(proven * HOUR) : null,
    proof_detail: proven ? null : "the next backup will verify these changes",
  });
  return {
    state: "capturing",
    why: null,
    member: "infra3",
    revision: 48_213_377,
    stored_revision: 48_213_300,
    lag_revisions: 0,
    lag_seconds: 34,
    covered: [covered(15, 5, 9), covered(3, 0.01, null)],
    gaps: [
      { from: ago(5 * HOUR), until: ago(3 * HOUR), after_revision: 48_208_377, why: "etcd compacted its history" },
    ],
    late: [],
    other_clusters: [],
    reach_seconds: 15 * 3600,
    bytes_per_day: 1.9e9,
    room_seconds: null,
    needed_bytes: null,
    segments: 780,
    bytes: 1.2e9,
    max_bytes: 30.8e9,
    keep_seconds: 7 * 86_400,
    encrypted: false,
  };
}

function pointInTimeCommands({ name }) {
  const config = "--config=/etc/etcd-monitor/config.yaml";
  return {
    get: `etcd-monitor ctl ${config} --cluster=${name} get --at=TIME KEY`,
    revert: `etcd-monitor ctl ${config} --cluster=${name} revert --to=TIME PREFIX`,
    restore: `etcd-monitor backup restore-plan --at=TIME --scripts=restore-${name}-TIME ${config} --cluster=${name}`,
  };
}

function backups(each) {
  const of = (hours, state, why = null) => ({
    format: 1,
    cluster: each.name,
    name: `${each.name}-${hours}h.db`,
    taken_at: ago(hours * HOUR),
    took_seconds: 12,
    member: "infra3",
    etcd_version: "3.6.12",
    bytes: 2.57e9,
    sha256: "9f2c",
    revision: 48_213_377 - hours * 1000,
    keys: 412_906,
    members: [],
    kubernetes: true,
    authentication: false,
    verification: {
      state,
      why,
      at: ago((hours - 1) * HOUR),
      restore_seconds: state === "restored" ? 42 : null,
      changes: null,
    },
  });
  const isTested = each.kind !== "lost";
  return {
    cluster: each.name,
    location: "/var/lib/etcd-monitor/backups",
    rpo_seconds: 3 * 3600,
    rto_seconds: isTested ? 42 : null,
    next: ago(-3 * HOUR),
    activity: null,
    last_error: null,
    restore_command: `etcd-monitor backup restore-plan --scripts=restore-${each.name} --config=/etc/etcd-monitor/config.yaml --cluster=${each.name}`,
    point_in_time_commands: pointInTimeCommands(each),
    changes: changeLog(each),
    backups: [
      isTested ? of(3, "restored") : of(3, "not_verified", "needs etcd 3.6"),
      of(9, "failed", "the hash of the keys differs"),
      of(15, isTested ? "restored" : "not_verified"),
    ],
  };
}

/** Series that were muted in this run: the cluster and the member. */
const muted = new Set();

const anomalies = (each) => ({
  cluster: each.name,
  findings: [],
  marks: [
    {
      anomaly_id: "1",
      metric: "wal_fsync_p99_seconds",
      member: "infra1",
      member_id_hex: each.members[0].id_hex,
      began_at: ago(40 * 60_000),
      last_at: ago(36 * 60_000),
      value: 0.048,
      expected_min: 0.0019,
      expected_max: 0.0061,
      score: 9,
      why: "48 ms, usually 1.9 ms to 6.1 ms",
    },
  ],
  series: each.members.map((member) => ({
    metric: "wal_fsync_p99_seconds",
    text: "WAL fsync",
    member: member.name,
    member_id_hex: member.id_hex,
    state: "watching",
    muted: muted.has(`${each.name} ${member.name}`),
    muted_until: null,
    values: 8640,
    missing_values: 0,
    last_at: ago(0),
  })),
});

function explain(each, parameters) {
  // As the monitor refuses it.
  if (Date.parse(parameters.get("at")) > time()) return undefined;
  const before = (minutes) => new Date(Date.parse(parameters.get("at")) - minutes * 60_000).toISOString();
  const of = (rank, minutes, cause, text, explained_by = null) => ({
    rank,
    at: before(minutes),
    cause,
    kind: rank === 2 ? "metric" : "event",
    member: "infra3",
    text,
    explained_by,
    certainty: rank === 1 ? "likely" : null,
    ended_at: null,
    of_problem: rank === 1,
    is_to_the_minute: false,
    link: "/api/v1/events",
  });
  const problem = (minutes, rule, text, cause = null, until = null) => ({
    ...{ text, rule, subject: "infra3", severity: "warning", since: before(minutes), until, cause },
  });
  const disk = { kind: "disk", text: "The disk of infra3 is slow.", member: "infra3", certainty: "likely" };
  return {
    cluster: each.name,
    at: parameters.get("at"),
    from: before(180),
    searched_from: before(60),
    to: before(0),
    history_since: null,
    missing: null,
    summary: "Reads through infra3 are slow. Most likely cause: the disk of infra3 is slow.",
    problems: [problem(7, "HighLatency", "Reads through infra3 are slow.", disk), problem(5, "FdHigh", "Few files.")],
    earlier: [problem(25, "MemberUnreachable", "infra3 is down.", null, before(24))],
    findings: [
      of(2, 9, "disk", "WAL fsync p99 of infra3 rose from 3 ms to 0.26 s"),
      of(1, 8, "disk", "diagnosed: the disk of infra3 is slow"),
      of(3, 4, "leader", "the leader of the cluster keeps changing", 1),
    ],
  };
}

const repairStep = (text, minutes, seconds) => ({
  action: "defragment",
  text,
  member_id_hex: null,
  member: null,
  revision: null,
  started_at: ago(minutes * 60_000),
  ended_at: seconds === null ? null : new Date(Date.parse(ago(minutes * 60_000)) + seconds * 1000).toISOString(),
  error: null,
});

const REPAIRED = "edge-010";
/** When an operator asked for another leader. */
let movedAt = 0;

/** One repair that waits for an approval, and some that have ended. */
function repairs(clusters) {
  const of = (id, state, changes) => ({
    id,
    cluster: REPAIRED,
    kind: "defragment",
    state,
    reason: "71 % of the database file of infra1 is free space.",
    member_ids_hex: [],
    created_at: ago(5 * 60_000),
    started_at: null,
    approved_by: null,
    steps: [],
    ended_at: null,
    result: null,
    silence: null,
    requested: false,
    rejected_by: null,
    rejection_reason: null,
    ...changes,
  });
  return {
    clusters: clusters.map(({ name }) => ({
      cluster: name,
      mode: name === REPAIRED ? "approve" : "off",
      waiting_for: null,
      next_steps:
        name === REPAIRED
          ? ["defragment infra1", "defragment infra3", "move the leader to infra1", "defragment infra2"]
          : [],
      repaired_by: null,
    })),
    repairs: [
      ...(movedAt ? [movedLeader(of)] : []),
      of("5f3b9a10", "proposed", {}),
      of("0badcafe", "rejected", {
        created_at: ago(26 * HOUR),
        ended_at: ago(25 * HOUR),
        result: "Rejected by bob: a backup runs until 04:00",
        rejected_by: "bob",
        rejection_reason: "a backup runs until 04:00",
      }),
      of("11c0ffee", "done", {
        created_at: ago(72 * HOUR),
        started_at: ago(72 * HOUR),
        ended_at: ago(71 * HOUR),
        approved_by: "ann",
        steps: [repairStep("defragment infra1", 72 * 60, 14), repairStep("defragment infra3", 72 * 60, 12)],
        result: "All members are defragmented.",
      }),
    ],
  };
}

function movedLeader(of) {
  const isDone = time() - movedAt > 1500;
  return of("1eade400", isDone ? "done" : "running", {
    kind: "move_leader",
    reason: "ann asked to move the leader off infra2.",
    requested: true,
    approved_by: "ann",
    started_at: ago(0),
    ended_at: isDone ? ago(0) : null,
    result: isDone ? "infra1 leads the cluster." : null,
  });
}

/** The changes that tests make. */
const logFinding = (severity, headline, cause = null) => ({
  message: headline,
  kind: "database",
  severity,
  headline,
  meaning: "etcd has raised the alarm NOSPACE. Reads and deletions still work.",
  next: {
    text: "Compact, defragment one member after the other, then disarm the alarm.",
    command: "etcd-monitor ctl endpoint status --cluster -w table",
  },
  runbook: "docs/runbooks/AlarmNospace.md",
  written_by: "etcd",
  etcd_versions: "3.4 to 3.7",
  level: "warn",
  first: ago(5 * 60_000),
  last: ago(60_000),
  count: 12,
  episodes: 2,
  members: ["infra3"],
  line: headline,
  standing: "open",
  cause,
});

const CHANGES = {
  "/api/v1/explain-log": () => ({
    first: ago(5 * 60_000),
    last: ago(0),
    lines: { total: 40, explained: 24, omitted: 2, unknown: 3, ordinary: 11, unclassified: 1 },
    start: [],
    findings: [logFinding("critical", "The database is full."), logFinding("warning", "Requests are slow.", 0)],
    omitted_findings: 2,
    omitted_critical_findings: 1,
    unknown: [{ text: "failed to update storage version", level: "error", count: 2 }],
    slow_requests: [
      {
        client: "10.0.0.7",
        operation: "Range",
        key: "/registry/pods/*",
        count: 12,
        total_bytes: 63e6,
        slowest_seconds: 1.4,
      },
    ],
    other_slow_requests: 4,
    distribution: null,
    notes: ["1 line has no year. The most recent such date was assumed."],
  }),
  "/api/v1/repairs": (_, clusters) => {
    movedAt = time();
    return repairs(clusters).repairs[0];
  },
  "/api/v1/anomalies/mute": ({ cluster: name, member }) => muted.add(`${name} ${member}`),
  "/api/v1/anomalies/unmute": ({ cluster: name, member }) => muted.delete(`${name} ${member}`),
};

async function changed(request, url, clusters) {
  const parts = await request.toArray();
  const body = { ...JSON.parse(Buffer.concat(parts).toString()), ...Object.fromEntries(url.searchParams) };
  return CHANGES[url.pathname](body, clusters);
}

const keys = () => ({
  next_cursor: null,
  keys: ["/registry/events/default/web.17a", "/registry/pods/default/web-0", HOSTILE[0]].map((key, index) => ({
    key,
    key_base64: null,
    create_revision: 48_200_100 + index,
    mod_revision: 48_211_900 + index,
    version: 7 * index + 1,
    lease_hex: index === 0 ? "694d8a1bc3f5e204" : null,
    size_bytes: 1204,
    redacted: false,
    value: null,
    value_base64: null,
    object: { kind: "Event", metadata: { name: key } },
  })),
});

const target = { name: "P99", target: "< 100ms" };

/** `slower`: 1 is the usual latency. */
function benchmark(each, id, hours, slower, verdict) {
  const latency = (place) => slower * 12 * (0.4 + place + 4 * place ** 3);
  const steps = Array.from({ length: 200 }, (_, step) => step / 200);
  const share = (place) => 1 - 10 ** (-4 * place);
  const values = [
    ["throughput", "ops/sec", 200, 200, 0.99, 1.01, "no difference"],
    ["P50", "ms", 12.4, 12.4 * (1 + (slower - 1) / 8), 0.97, 1.05, "no difference"],
    ["P99", "ms", 21.4, 21.4 * slower, slower * 0.9, slower * 1.1, verdict],
  ];
  return {
    id,
    state: "finished",
    cluster: each.name,
    type: "write",
    scheduled: true,
    started_at: ago(hours * HOUR),
    ended_at: ago(hours * HOUR - 60_000),
    exit_code: 0,
    error: null,
    verdict,
    location: `/api/v1/performance/benchmark/${id}`,
    settings: { duration: "60s", rate: "200", clients: "10" },
    progress: null,
    comparison: {
      before: [],
      remarks: [],
      verdict,
      values: values.map(([name, unit, before, after, low, high, change]) => ({
        ...{ name, unit, before, after, low, high },
        verdict: change,
      })),
    },
    result: {
      type: "write",
      duration_seconds: 60,
      successful: 12_000,
      failed: 0,
      throughput: 200,
      latency: { p50_ms: latency(0.075), p99_ms: latency(0.5) },
      operations: [
        {
          name: "write",
          counted: true,
          histogram_ms: steps.map((step) => [latency(step), 12_000 * (share(step + 0.005) - share(step))]),
        },
      ],
      seconds: steps.slice(0, 60).map((step, at) => ({
        at,
        length: 1,
        successful: 200,
        p99_ms: latency(0.5) * (at === 35 ? 3 : 1 + step / 9),
      })),
      targets: [
        slower > 1.5
          ? { ...target, measured: "543 of 12543 operations failed or were dropped", outcome: "missed" }
          : { ...target, measured: `${latency(0.5).toFixed(1)} ms`, outcome: "met" },
      ],
      notes: slower > 1.5 ? ["543 operations were dropped: no client was free within 1s (--patience)"] : [],
      client: { dropped: slower > 1.5 ? 543 : 0 },
    },
  };
}

const benchmarks = (each) => [
  benchmark(each, "6", 12, 1.6, "worse"),
  ...[1, 1.05, 0.95, 1.1, 1.02].map((slower, index) =>
    benchmark(each, `${5 - index}`, 36 + 24 * index, slower, "no difference"),
  ),
];

/** `alerts`: how many fire in all clusters together, at least. */
export function fleet(size = 200, alerts = 0) {
  const kinds = ["lost", "down", "split", "unknown", "expiring"];
  const rows = kinds.map((kind, index) =>
    cluster(["ledger", "prod-eu", "payments", "ship-14", "vault-09"][index], kind, kind === "split" ? 5 : 3),
  );
  for (const name of HOSTILE) rows.push(cluster(name, "down"));
  while (rows.length < size) {
    const kind = rows.length % 9 === 0 ? "down" : rows.length === 12 ? "slow" : "healthy";
    rows.push(cluster(`edge-${String(rows.length).padStart(3, "0")}`, kind, 5));
  }
  const sick = rows.filter((each) => each.kind !== "healthy");
  for (const each of sick) each.more = Math.floor(alerts / sick.length);
  return rows;
}

/** Alerts that fire and end, on the event stream. */
function sendChanges(response, example) {
  let number = 0;
  const send = (what, id) => {
    const alert = { ...example, id: `${id}`, subject: `member ${id}`, pending_since: ago(0), firing_since: ago(0) };
    response.write(`event: alert\ndata: ${JSON.stringify({ what, at: ago(0), alert })}\n\n`);
  };
  const timer = setInterval(() => {
    send("firing", number);
    if (number > 0) send("resolved", number - 1);
    number += 1;
  }, 50);
  response.on("close", () => clearInterval(timer));
}

export function serveFake(clusters, port = 0) {
  const me = {
    authentication: false,
    name: null,
    how: null,
    roles: [],
    may: ["read", "alert", "operate", "keys", "admin"],
    read_only: null,
    local_command: { program: "etcd-monitor", flags: "" },
    clusters: [],
  };
  const all = () => clusters.flatMap(alerts);
  const incidents = () => {
    const rows = clusters.map((each) => ({ name: each.name, headline: headline(each), alerts: alerts(each) }));
    return incidentsOf(
      rows.filter((row) => row.alerts.length > 0),
      time(),
    );
  };
  const story = (id) => {
    const incident = incidents().find((row) => row.id === id);
    const each = clusters.find((row) => row.name === incident?.cluster);
    return incident && storyOf(incident, alerts(each), status(each).next);
  };
  const work = new FakeMaintenance(clusters, ago);
  for (const { id } of clusters.slice(0, 1).flatMap(alerts))
    acknowledge(id, { by: "ann", comment: "Starting it again" });
  const global = {
    "/api/v1/clusters": () => ({ clusters: clusters.map(summary) }),
    "/auth/me": () => me,
    "/health": () => ({
      status: "ok",
      problems: [],
      ready: true,
      version: "0.2.0",
      build: null,
      started_at: null,
      uptime_seconds: 9e5,
      clusters: [],
    }),
    "/api/v1/monitors": () => ({
      monitors: [
        ["mon-fra", "active", 1, null],
        ["mon-iad", "standby", 4, null],
        ["mon-sin", "no answer", 360, null],
      ].map(([name, state, seconds, detail]) => {
        return { name, state, self: name === "mon-iad", last_seen: ago(seconds * 1000), version: "2.4.0", detail };
      }),
      problem: null,
    }),
    "/openapi.json": () => contract,
    "/api/v1/config": () => ({
      file: "/etc/etcd-monitor/config.yaml",
      text: "clusters:\n  - name: prod-eu\n    dial_timeout: 5s\n",
      non_default_text: "clusters:\n  - name: prod-eu\n",
    }),
    "/api/v1/repairs": () => repairs(clusters),
    "/api/v1/maintenance": () => ({ maintenance: work.all }),
    "/api/v1/alerts/channels": () => ({ channels: [], state_db: null }),
    "/api/v1/silences": () => ({ silences: [], next_cursor: null }),
    "/api/v1/audit": () => ({
      entries: [
        {
          id: 2,
          at: ago(HOUR),
          who: "ann",
          how: "session",
          remote: "10.2.0.7:51210",
          what: "POST",
          target: "/api/v1/silences",
          status: 201,
          why: null,
          type: "alert",
          text: 'created a silence of cluster="prod-eu" for 2h',
          details: { matchers: 'cluster="prod-eu"', for: "2h", comment: "new disks" },
        },
        {
          id: 1,
          at: ago(2 * HOUR),
          who: "bob",
          how: "password",
          remote: "10.2.0.9:40112",
          what: "login",
          target: "/auth/login",
          status: 401,
          why: "bad_password",
          type: "login",
          text: "tried to log in with a password",
          details: {},
        },
      ],
      next_cursor: null,
    }),
    "/api/v1/rules": () => ({ rules: [] }),
    "/api/v1/alerts/history": () => ({
      history: all().map((alert) => ({ what: "firing", at: alert.firing_since, alert })),
      next_cursor: null,
    }),
    "/api/v1/performance/benchmark": () => ({ benchmarks: benchmarks(clusters[1]) }),
    "/api/v1/history": () => ({ kept: true, type: "memory", in: "memory" }),
  };
  const pages = {
    "cluster/status": status,
    "cluster/members": (each) => ({
      cluster: each.name,
      view_version: 1,
      timestamp: ago(0),
      member_count: each.members.length,
      members: members(each),
    }),
    "cluster/leader": (each) => ({
      cluster: each.name,
      name: "infra2",
      has_leader: true,
      since: ago(6 * 24 * HOUR),
      changes: 1,
      changes_1h: 0,
      history: [{ at: ago(6 * 24 * HOUR), from: "infra1", to: "infra2", reason: "restart of infra1" }],
    }),
    "cluster/whatif": (each) => {
      const hasQuorum = up(each) >= quorum(each);
      return {
        cluster: each.name,
        writes: hasQuorum,
        linearizable_reads: hasQuorum,
        serializable_reads: true,
        has_quorum: hasQuorum,
        summary: "",
      };
    },
    incidents: (_, parameters) => {
      const name = parameters.get("cluster");
      return { incidents: incidents().filter((row) => name === null || row.cluster === name), next_cursor: null };
    },
    "cluster/peers": peers,
    "metrics/current": current,
    "metrics/limits": (each) => {
      const above = each.name === "edge-012" ? 0.002 : 0.01;
      return {
        limits: [{ metric: "wal_fsync_p99_seconds", rule: "FsyncSlow", severity: "warning", above, share_of: null }],
      };
    },
    "metrics/history": history,
    alerts: (each) => ({ cluster: each.name, view_version: 1, timestamp: ago(0), alerts: listed(each) }),
    backups,
    explain,
    anomalies,
    events: (each, parameters) => ({ events: events(each, parameters), next_cursor: null, missing: null }),
    kv: keys,
    "kv/prefixes": prefixes,
    "kv/deletions": deletions,
    "kv/prefixes/history": prefixHistory,
    writes: (each, parameters) => writeHistory(each.name, parameters, time(), started),
  };
  const server = createServer((request, response) => {
    const url = new URL(request.url, "http://localhost");
    if (url.pathname === "/api/v1/stream") {
      response.writeHead(200, { "Content-Type": "text/event-stream" });
      for (const alert of all())
        response.write(`event: alert\ndata: ${JSON.stringify({ what: "firing", at: alert.firing_since, alert })}\n\n`);
      response.write(`event: ready\ndata: {"resumed":false}\n\n`);
      if (faults.speed > 1) sendChanges(response, all()[0]);
      return;
    }
    if (url.pathname.startsWith("/api/v1/maintenance") && !faults.status && !faults.nulls) {
      request.toArray().then((parts) => {
        const text = Buffer.concat(parts).toString();
        response.end(JSON.stringify(work.answer(request.method, url, text ? JSON.parse(text) : {})));
      });
      return;
    }
    const [, kind, target] = /^\/api\/v1\/(alerts|incidents)\/([\w-]+)\/ack$/.exec(url.pathname) ?? [];
    if (request.method === "POST" && kind) {
      request.toArray().then((parts) => {
        const body = JSON.parse(Buffer.concat(parts).toString());
        const found = all().filter((alert) => target === (kind === "alerts" ? alert.id : alert.incident_id));
        response.end(JSON.stringify(found.map(({ id }) => acknowledge(id, body))[0]));
      });
      return;
    }
    if (request.method === "POST" && url.pathname in CHANGES) {
      changed(request, url, clusters).then((answer) => response.end(JSON.stringify(answer)));
      return;
    }
    const each = clusters.find((row) => row.name === url.searchParams.get("cluster")) ?? clusters[0];
    const page = pages[url.pathname.replace("/api/v1/", "")];
    const alert =
      url.pathname.startsWith("/api/v1/alerts/") && all().find((row) => url.pathname === `/api/v1/alerts/${row.id}`);
    if (url.pathname.startsWith("/docs/runbooks/")) {
      const file = new URL(`../..${url.pathname}`, import.meta.url);
      return response.writeHead(200, { "Content-Type": "text/markdown" }).end(readFileSync(file));
    }
    const run =
      url.pathname.startsWith("/api/v1/performance/") &&
      benchmarks(clusters[1]).find((row) => row.location === url.pathname);
    const body =
      global[url.pathname]?.() ??
      (run || undefined) ??
      (url.pathname.startsWith("/api/v1/incidents/") ? story(url.pathname.split("/").at(-1)) : undefined) ??
      (alert
        ? {
            alert,
            muted_by: null,
            acknowledgement: null,
            notified: ["Slack"],
            next_reminder_at: ago(-3 * HOUR),
            next_escalation_at: null,
            transitions: [],
            deliveries: [],
          }
        : page?.(each, url.searchParams));
    const fails = faults.status !== 0 && url.pathname.startsWith(faults.path);
    const code = fails ? faults.status : body ? 200 : 404;
    const problem = { title: "Problem", status: code, detail: fails ? "the disk is full" : `no route ${url.pathname}` };
    const answer = code !== 200 ? problem : faults.nulls ? withNulls(body, schemaOf(url.pathname)) : body;
    setTimeout(() => {
      response.writeHead(code, { "Content-Type": "application/json", Date: new Date(time()).toUTCString() });
      response.end(JSON.stringify(answer));
    }, faults.delay);
  });
  return new Promise((resolve) => server.listen(port, "127.0.0.1", () => resolve(server)));
}

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  const server = await serveFake(fleet(200, Number(process.argv[3] ?? 0)), Number(process.argv[2] ?? 0));
  console.log(`http://127.0.0.1:${server.address().port}`);
}
