// Which events matter on which screen, and how they are printed.
import type { Alert, Event } from "../data/types";
import { parse } from "../text/time";
import { wordsOf } from "./headline";
import type { Tone } from "./member";

/** Events of a cluster without probes, logins and repeated attempts. */
export const NOTABLE = [
  "leader_changed",
  "leader_lost",
  "member_down",
  "member_up",
  "member_restarted",
  "member_added",
  "member_removed",
  "member_promoted",
  "alarm_raised",
  "alarm_cleared",
  "defrag_ended",
  "repair_ended",
  "version_changed",
  "configuration_changed",
  "cluster_restored",
  "keys_deleted",
  "leases_expired",
  "maintenance_started",
  "maintenance_ended",
  "alert_firing",
  "alert_changed",
  "alert_resolved",
  "notification_delivered",
  "benchmark_ended",
  "clock_stepped",
  "monitoring_resumed",
].join(",");

/** In a list without a limit: a channel that fails has an event for each attempt. */
export const IMPORTANT = `${NOTABLE},notification_retry,notification_rejected`;

export interface Row {
  key: string;
  at: string;
  tone: Tone;
  text: string;
  /** The event began a problem that has ended, so it is printed in grey. */
  isPast: boolean;
  /** The text as it was logged. */
  logged: string;
  alert: string | null;
  cluster: string | null;
}

const GOOD = new Set(["alert_resolved", "member_up", "alarm_cleared", "notification_delivered"]);

function eventTone(event: Event): Tone {
  if (GOOD.has(event.type)) return "ok";
  if (event.type === "alert_pending") return "info";
  return event.severity === "critical" ? "crit" : event.severity === "warning" ? "warn" : "info";
}

const textIn = (event: Event, name: string): string | null => {
  const value = (event.detail as Record<string, unknown> | null)?.[name];
  return typeof value === "string" ? value : null;
};

const alertsOf = (event: Event): string[] => {
  const alerts = (event.detail as Record<string, unknown> | null)?.alert_ids;
  return Array.isArray(alerts) ? alerts.map(String) : [];
};

/** Events that report a state: the event that ends the state, and the state in the past tense. */
const STATES: Record<string, { isEnd: (later: Event, event: Event) => boolean; past: (event: Event) => string }> = {
  member_down: {
    isEnd: (later, event) => later.type === "member_up" && later.subject === event.subject,
    past: (event) => `${event.member ?? event.subject} stopped responding to this monitor.`,
  },
  leader_lost: { isEnd: (later) => later.type === "leader_changed", past: () => "The cluster had no leader." },
  // Distinct events contain only the first alarm that was raised, and the last that was cleared.
  alarm_raised: {
    isEnd: (later) => later.type === "alarm_cleared",
    past: (event) => `An alarm was raised on ${event.subject}.`,
  },
};

/** Undefined unless the event began a problem that has ended. */
function pastText(event: Event, events: readonly Event[], ended: readonly Alert[]): string | undefined {
  const at = parse(event.at) ?? 0;
  if (event.type === "alert_firing" || event.type === "alert_changed") {
    // An alert has the same id each time it fires.
    const alert = ended.find(
      ({ id, pending_since: from, resolved_at: to }) =>
        id === textIn(event, "alert_id") && (parse(from) ?? 0) <= at && at <= (parse(to) ?? Infinity),
    );
    // The row is about one alert, and other members may have had the same problem.
    return alert && wordsOf(alert.headline, at).text.replace(/^One member/, (words) => alert.subject || words);
  }
  const state = STATES[event.type];
  const isLater = (other: Event) => other.cluster === event.cluster && (parse(other.at) ?? 0) > at;
  return state && events.some((other) => state.isEnd(other, event) && isLater(other)) ? state.past(event) : undefined;
}

/** The logged text of a notification does not name its channel. */
function textOf(event: Event): string {
  const { type, subject: channel, text } = event;
  if (type === "alert_pending") return `Pending: ${text}`;
  if (!type.startsWith("notification_")) return text;
  if (type !== "notification_delivered") return `Could not notify ${channel}: ${text}`;
  const [rule, subject, news] = ["rule", "subject", "news"].map((name) => textIn(event, name));
  if (!rule) return `Sent to ${channel}: ${text}`;
  const alert = subject ? `${rule} on ${subject}` : rule;
  if (news === "resolved" || news === "acknowledged") return `${channel} was notified that ${alert} is ${news}.`;
  return `${channel} was ${news === "repeat" ? "reminded" : "notified"} of ${alert}.`;
}

const RESTART_SEEN_WITHIN = 15_000;

/** A member that is back after a restart has one row for both. */
function withRestartsJoined(events: readonly Event[]): Event[] {
  const isPair = (up: Event, restart: Event) =>
    up.type === "member_up" &&
    restart.type === "member_restarted" &&
    up.cluster === restart.cluster &&
    up.subject === restart.subject &&
    Math.abs((parse(restart.at) ?? 0) - (parse(up.at) ?? 0)) < RESTART_SEEN_WITHIN;
  return events.flatMap((event) => {
    if (event.type === "member_restarted" && events.some((up) => isPair(up, event))) return [];
    const hasRestart = event.type === "member_up" && events.some((other) => isPair(event, other));
    return hasRestart ? { ...event, text: `${event.text} It was restarted.` } : event;
  });
}

/** Without the retries of a channel whose last attempt has failed too. Both lists have the oldest event first. */
function withoutRetries(events: readonly Event[]): Event[] {
  const failing = new Set<string>();
  return events.filter(({ type, subject, cluster }) => {
    const channel = `${subject} ${cluster}`;
    if (type === "notification_delivered") failing.delete(channel);
    if (type !== "notification_retry") return true;
    return !failing.has(channel) && failing.add(channel);
  });
}

// A later delivery has its own row, since it has its own time.
const NOTIFIED_WITHIN = 5000;

/**
 * The rows of a list, the newest first: an alert and its notifications are one row. With `ended`, the alerts whose
 * problems have ended, past problems are in the past tense, and `events` must be distinct.
 */
export function rowsOf(events: readonly Event[], ended?: readonly Alert[]): Row[] {
  const channels = new Map<Event, Set<string>>();
  const rows: Event[] = [];
  // From the oldest on, so that a notification follows its alert.
  const logged = [...events].reverse();
  for (const event of ended ? withRestartsJoined(withoutRetries(logged)) : logged) {
    if (event.type !== "notification_delivered") {
      rows.push(event);
      continue;
    }
    const ids = alertsOf(event);
    const sent = parse(event.at) ?? 0;
    const alert = rows.findLast(
      (row) =>
        row.type.startsWith("alert_") &&
        ids.includes(textIn(row, "alert_id") ?? "") &&
        sent - (parse(row.at) ?? 0) < NOTIFIED_WITHIN,
    );
    if (alert) channels.set(alert, (channels.get(alert) ?? new Set()).add(event.subject));
    else rows.push(event);
  }
  const keys = new Map<string, number>();
  return rows.reverse().map((event) => {
    const notified = channels.get(event);
    const key = `${event.at} ${event.type} ${event.subject}`;
    const number = keys.get(key) ?? 0;
    keys.set(key, number + 1);
    const past = ended && pastText(event, events, ended);
    const text = past ?? textOf(event);
    return {
      // Not the index: a new event must not change the keys of all others.
      key: `${key} ${number}`,
      at: event.at,
      tone: past ? "info" : eventTone(event),
      text: notified ? `${text.replace(/\.$/, "")}; notified: ${[...notified].join(", ")}` : text,
      isPast: past !== undefined,
      logged: event.text,
      alert: textIn(event, "alert_id"),
      cluster: event.cluster,
    };
  });
}

/** An event in a chart: a line through all strips. */
export interface Mark {
  at: number;
  text: string;
  tone: "" | "warn" | "crit";
}

const LABELS: Record<string, (event: Event) => string> = {
  member_down: (event) => `${event.member ?? event.subject} unreachable`,
  member_restarted: (event) => `${event.member ?? event.subject} restarted`,
  member_added: (event) => `${event.member ?? event.subject} added`,
  member_removed: (event) => `${event.member ?? event.subject} removed`,
  leader_changed: () => "new leader",
  leader_lost: () => "no leader",
  defrag_ended: (event) => `${event.member ?? event.subject} defragmented`,
  // A list of several types leaves out large details.
  benchmark_ended: (event) => (textIn(event, "started_at") ? "benchmark" : "benchmark ended"),
  alarm_raised: (event) => `alarm on ${event.subject}`,
};
export const MARKED = [...Object.keys(LABELS), "member_up"].join(",");

/** A member that is starting is reported again when its peers reach it before the monitor does. */
function isStillDown(event: Event, events: readonly Event[]): boolean {
  const isAboutIt = ({ type, subject }: Event) =>
    subject === event.subject && (type === "member_down" || type === "member_up");
  return (
    event.type === "member_down" && events.slice(events.indexOf(event) + 1).find(isAboutIt)?.type === "member_down"
  );
}

/** `events`: the newest first. */
export function marksOf(events: readonly Event[]): Mark[] {
  return events.flatMap((event) => {
    // A benchmark is logged at its end, but its effect in a chart begins at its start.
    const at = parse((event.type === "benchmark_ended" && textIn(event, "started_at")) || event.at);
    const label = LABELS[event.type];
    if (at === undefined || !label || isStillDown(event, events)) return [];
    const tone = event.severity === "critical" ? "crit" : event.severity === "warning" ? "warn" : "";
    return [{ at, text: label(event), tone }];
  });
}
