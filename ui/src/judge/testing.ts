// Answers of the API for tests: a healthy cluster of three, and changes to it.
import type { Alert, ClusterStatus, Headline, Member } from "../data/types";

export const headline = (text: string, tone: Headline["tone"], changes: Partial<Headline> = {}): Headline => ({
  text,
  impact: "Applications work.",
  tone,
  since: null,
  until: null,
  ...changes,
});

export function statusOf(changes: Partial<ClusterStatus> = {}): ClusterStatus {
  return {
    healthy: true,
    state: "healthy",
    headline: headline("Healthy.", "ok", { impact: "Tolerates the loss of 1 member." }),
    cluster: "prod-eu",
    view_version: 7,
    timestamp: "2026-12-08T14:32:07Z",
    leader_id: 2,
    leader_id_hex: "2",
    leader: "infra2",
    member_count: 3,
    quorum_size: 2,
    has_leader: true,
    leader_changes: 0,
    last_leader_change: null,
    network_partition: false,
    alarms: [],
    last_check: null,
    cluster_id: 9,
    cluster_id_hex: "9",
    failures_tolerated: 1,
    has_quorum: true,
    voters: 3,
    learners: 0,
    available: 3,
    member_list_age_seconds: 1,
    leader_disputed: false,
    split_brain: false,
    version_min: "3.6.12",
    version_max: "3.6.12",
    partition: { kind: "none", suspected: false, text: null, cut_links: [], groups: [], cut_off: [] },
    verdicts: [],
    backup: { state: "unknown", last: null, source: null, trouble: null },
    endpoints: [],
    monitor: {
      pulse_on: true,
      pulse_rounds: 1,
      voided: 0,
      round_void: false,
      missed_ticks: 0,
      loop_lag_ms: 0,
      auth_required: false,
      login_error: null,
    },
    ...changes,
  } as ClusterStatus;
}

export function memberOf(name: string, changes: Partial<Member> = {}): Member {
  return {
    id: 1,
    id_hex: "1",
    name,
    role: "follower",
    voter: true,
    state: "serving",
    state_since: null,
    responds: true,
    reach: "reachable",
    cause: null,
    since_seconds: 60,
    healthy: true,
    display: {
      state: "up",
      tone: "ok",
      since_seconds: 60,
      headline: null,
      lag_severity: null,
      certificate_severity: null,
    },
    certificates: [],
    ...changes,
  } as Member;
}

export function alertOf(changes: Partial<Alert>): Alert {
  return {
    id: "1",
    cluster: "prod-eu",
    rule: "QuorumAtRisk",
    subject: "",
    severity: "warning",
    state: "firing",
    headline: headline("A disk is slow.", "notice"),
    summary: "",
    detail: "",
    value: null,
    threshold: null,
    labels: {},
    runbook: null,
    incident_id: null,
    pending_since: null,
    firing_since: null,
    resolved_at: null,
    ...changes,
  };
}
