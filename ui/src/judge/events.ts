// Which events matter on which screen, and how they are printed.
import type { Event } from "../data/types";
import { clock, parse } from "../text/time";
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
].join(",");

export interface Row {
  key: string;
  at: string;
  tone: Tone;
  text: string;
  alert: string | null;
  cluster: string | null;
}

const GOOD = new Set(["alert_resolved", "member_up", "alarm_cleared", "notification_delivered"]);

export function eventTone(event: Event): Tone {
  if (GOOD.has(event.type)) return "ok";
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

const NOTIFIED_WITHIN = 120_000;

/** The rows of a list, the newest first: an alert and its notifications are one row. */
export function rowsOf(events: readonly Event[]): Row[] {
  const channels = new Map<Event, Set<string>>();
  const rows: Event[] = [];
  // From the oldest on, so that a notification follows its alert.
  for (const event of [...events].reverse()) {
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
    return {
      // Not the index: a new event must not change the keys of all others.
      key: `${key} ${number}`,
      at: event.at,
      tone: eventTone(event),
      text: notified ? `${event.text.replace(/\.$/, "")}; notified: ${[...notified].join(", ")}` : event.text,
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
  member_down: (event) => `${event.member ?? event.subject} unreachable, ${clock(parse(event.at) ?? 0)}`,
  member_restarted: (event) => `${event.member ?? event.subject} restarted`,
  member_added: (event) => `${event.member ?? event.subject} added`,
  member_removed: (event) => `${event.member ?? event.subject} removed`,
  leader_changed: () => "leader changed",
  leader_lost: () => "no leader",
  defrag_ended: (event) => `${event.member ?? event.subject} defragmented`,
  benchmark_ended: () => "benchmark",
  alarm_raised: (event) => `alarm on ${event.subject}`,
};
export const MARKED = Object.keys(LABELS).join(",");

export function marksOf(events: readonly Event[]): Mark[] {
  return events.flatMap((event) => {
    const at = parse(event.at);
    const label = LABELS[event.type];
    if (at === undefined || !label) return [];
    const tone = event.severity === "critical" ? "crit" : event.severity === "warning" ? "warn" : "";
    return [{ at, text: label(event), tone }];
  });
}
