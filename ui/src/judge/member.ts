// The words for the state that the monitor has decided for a member.
import type { Member, Members } from "../data/types";
import { secondsSince } from "../text/time";
import { age, UNKNOWN } from "../text/units";
import { wordsOf } from "./headline";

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

type Display = Member["display"];

const WORDS: Record<Display["state"], string> = {
  unknown: "unknown",
  starting: "starting",
  out_of_reach: "up, but out of reach",
  unreachable: "unreachable",
  suspect: "missed a health check",
  hung: "hung",
  backend_busy: "database busy",
  defragmenting: "defragmenting",
  not_authorised: "access denied",
  mis_addressed: "wrong member at this address",
  unstarted: "never started",
  cut_off: "cut off from the leader",
  no_leader: "up, but no leader",
  slow: "slow",
  failing: "failing",
  unhealthy: "unhealthy",
  over_quota: "over its quota",
  alerting: "up",
  recovered: "up",
  up: "up",
  reachable: "reachable",
};

/** The states that read as "up for 3 d". */
const LASTING: Partial<Record<Display["state"], string>> = { up: "up", reachable: "reachable", cut_off: "cut off" };

const TONES: Record<Display["tone"], Tone> = {
  ok: "ok",
  notice: "info",
  warning: "warn",
  critical: "crit",
  unknown: "unknown",
};

export function isDown(member: Member): boolean {
  return member.state === "down";
}

/** The role of a member that is down is only its last known one. */
export const roleText = ({ id_hex, role }: Pick<Member, "id_hex" | "role">, members: readonly Member[]): string =>
  role !== "unstarted" && members.some((each) => each.id_hex === id_hex && isDown(each)) ? "down" : role;

const PREDICATES: Partial<Record<Member["state"], string>> = {
  down: "is down",
  starting: "is starting",
  out_of_reach: "is out of reach",
  unknown: "is in an unknown state",
};

/** What follows the name of a member that does not serve requests, or may not. */
export const predicateOf = (member: Member): string | undefined => PREDICATES[member.state];

const withAge = (text: string, seconds: number | null) => (seconds === null ? text : `${text}, ${age(seconds)}`);

/** The state without the headline of its alert. */
export function stateText({ display: { state, since_seconds: seconds, headline }, cause }: Member): string {
  const words = (state === "unreachable" && CAUSES[cause ?? ""]) || WORDS[state];
  // The age is that of the alert's problem.
  if (headline) return words;
  return LASTING[state] && seconds !== null ? `${LASTING[state]} for ${age(seconds)}` : withAge(words, seconds);
}

// Seconds: the members are requested more often. Beyond that, it is unknown whether their states have lasted.
const LONGEST_ASSUMED = 20;

/** The members with the ages of their states at `now`, and not at the time of the answer. */
export function membersAt({ members, timestamp }: Pick<Members, "members" | "timestamp">, now: number): Member[] {
  const passed = Math.min(secondsSince(timestamp, now) ?? 0, LONGEST_ASSUMED);
  return members.map((member) => {
    const { since_seconds: seconds } = member.display;
    return seconds === null ? member : { ...member, display: { ...member.display, since_seconds: seconds + passed } };
  });
}

/** While the page cannot load the alerts, its data may be stale, so no member looks healthy. */
export function memberState(member: Member, alertsAreKnown: boolean, now: number): MemberState {
  const { display } = member;
  const tone = display.tone === "ok" && !alertsAreKnown ? "unknown" : TONES[display.tone];
  const fault = tone === "warn" || tone === "crit";
  if (!display.headline) return { tone, fault, text: stateText(member) };
  const { text } = wordsOf(display.headline, now);
  if (display.state === "recovered") return { tone, fault, text: `up. ${text}`, isPast: true };
  return { tone, fault, text: withAge(text.replace(/\.$/, ""), display.since_seconds) };
}

/** A member that never started has no name. */
export const nameOf = ({ name, id_hex }: { name: string; id_hex: string | null }): string => name || id_hex || UNKNOWN;

/** infra2 before infra10. */
export function byName<T extends { name: string }>(rows: readonly T[]): T[] {
  return [...rows].sort((a, b) => a.name.localeCompare(b.name, "en", { numeric: true }));
}
