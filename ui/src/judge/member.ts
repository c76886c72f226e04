// A member's state in words.
import type { Alert, ClusterStatus, Member } from "../data/types";
import { secondsSince } from "../text/time";
import { age, UNKNOWN } from "../text/units";
import { wordsOf } from "./headline";
import { bySeverity, seriousOf } from "./severity";

export type Tone = "ok" | "warn" | "crit" | "info" | "unknown";

export interface MemberState {
  tone: Tone;
  text: string;
  /** The state is a fault, and is printed bold in its colour. */
  fault: boolean;
  /** The text is about a problem that has ended, and is printed in grey. */
  isPast?: boolean;
}

const CAUSES: Record<string, string> = {
  refused: "connection refused",
  timeout: "timeout",
  unreachable: "host unreachable",
  dns: "DNS lookup failed",
  reset: "connection reset",
  goaway: "connection reset",
  tls: "TLS handshake failed",
};

const REACHES: Partial<Record<Member["reach"], [Tone, string]>> = {
  suspect: ["warn", "missed a health check"],
  hung: ["crit", "hung"],
  backend_busy: ["warn", "database busy"],
  defragmenting: ["info", "defragmenting"],
  not_authorised: ["warn", "access denied"],
  mis_addressed: ["warn", "wrong member at this address"],
  unstarted: ["warn", "never started"],
  unknown: ["unknown", "unknown"],
};

/** The members that are cut off from the leader, and for how many seconds. */
export function cutOff(status: ClusterStatus | undefined): ReadonlyMap<string, number | null> {
  const seconds = status?.verdicts.find((verdict) => verdict.check === "Partition")?.since_seconds ?? null;
  return new Map(status?.partition.cut_off.map((name) => [name, seconds]));
}

export function isDown(member: Member): boolean {
  return member.state === "down";
}

const PREDICATES: Partial<Record<Member["state"], string>> = {
  down: "is down",
  starting: "is starting",
  out_of_reach: "is out of reach",
  unknown: "is in an unknown state",
};

/** What follows the name of a member that does not serve requests, or may not. */
export const predicateOf = (member: Member): string | undefined => PREDICATES[member.state];

/** What the monitor knows about a member besides its own answers. */
export interface MemberContext {
  /** For how many seconds it is cut off from the leader; undefined if it is not. */
  cutFor: number | null | undefined;
  /** The cluster has a leader; undefined if that is not known. */
  hasLeader?: boolean | undefined;
  /** Start of its process, in seconds since 1970. */
  startedAt: number | null | undefined;
  /** Those of its cluster; undefined if they are not known. */
  alerts: readonly Alert[] | undefined;
}

/** Only a member that is up, and that no alert concerns, looks well. */
export function memberState(member: Member, context: MemberContext, now: number): MemberState {
  const { cutFor, hasLeader, startedAt, alerts } = context;
  const lasted = member.since_seconds === null ? "" : `, ${age(member.since_seconds)}`;
  if (member.state === "starting") return { tone: "warn", text: "starting", fault: true };
  if (member.state === "out_of_reach") return { tone: "warn", text: `up, but out of reach${lasted}`, fault: true };
  if (member.reach === "unreachable") {
    const tone = member.state === "unknown" ? "unknown" : "crit";
    return { tone, text: `${CAUSES[member.cause ?? ""] ?? "unreachable"}${lasted}`, fault: tone === "crit" };
  }
  const known = REACHES[member.reach];
  if (known) return { tone: known[0], text: known[1] + lasted, fault: known[0] !== "info" && known[0] !== "unknown" };
  if (cutFor !== undefined) {
    return {
      tone: "warn",
      text: cutFor === null ? "cut off from the leader" : `cut off for ${age(cutFor)}`,
      fault: true,
    };
  }
  if (hasLeader === false) return { tone: "warn", text: "up, but no leader", fault: true };
  const [worst] = seriousOf(alerts ?? [])
    .filter((alert) => alert.subject === member.name)
    .sort(bySeverity);
  if (worst) {
    const text = `${wordsOf(worst.headline, now).text.replace(/\.$/, "")}, ${age(secondsSince(worst.firing_since, now))}`;
    return { tone: worst.severity === "critical" ? "crit" : "warn", text, fault: true };
  }
  if (member.state === "unknown") return { tone: "unknown", text: "unknown", fault: false };
  if (member.state !== "serving") return { tone: "warn", text: member.state, fault: true };
  if (member.healthy === false) return { tone: "warn", text: "unhealthy", fault: true };
  // etcd raises its alarm only on the member that received the rejected write.
  if (member.db_quota && (member.db_size ?? 0) > member.db_quota)
    return { tone: "warn", text: "over its quota", fault: true };
  const [ended] = (alerts ?? [])
    .filter((alert) => alert.subject === member.name && alert.problem_ended_at)
    .filter((alert) => alert.state === "firing" && alert.severity !== "info")
    .sort(bySeverity);
  if (ended) return { tone: "ok", text: `up. ${wordsOf(ended.headline, now).text}`, fault: false, isPast: true };
  const up = startedAt ? now / 1000 - startedAt : member.since_seconds;
  const text = startedAt ? `up for ${age(up)}` : `reachable for ${age(up)}`;
  return { tone: alerts ? "ok" : "unknown", text, fault: false };
}

/** A member that never started has no name. */
export const nameOf = ({ name, id_hex }: { name: string; id_hex: string | null }): string => name || id_hex || UNKNOWN;

/** infra2 before infra10. */
export function byName<T extends { name: string }>(rows: readonly T[]): T[] {
  return [...rows].sort((a, b) => a.name.localeCompare(b.name, "en", { numeric: true }));
}
