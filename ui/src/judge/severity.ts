// Filters and column orders on what the monitor says about its alerts.
import type { Alert, ClusterStatus, Headline, Severity } from "../data/types";

const RANKS: Record<Severity, number> = { info: 0, warning: 1, critical: 2 };

/** The most severe first. */
export const bySeverity = (a: { severity: Severity }, b: { severity: Severity }) =>
  RANKS[b.severity] - RANKS[a.severity];

/** Firing alerts with the severity warning or critical, whose problem lasts and is not expected by planned work. */
export const seriousOf = (alerts: readonly Alert[]): Alert[] =>
  alerts.filter(
    (alert) =>
      alert.state === "firing" && alert.severity !== "info" && !alert.maintenance_id && !alert.problem_ended_at,
  );

/** Whether the next step is for a problem whose alerts are all pending, so that nobody knows of it yet. */
export function isStillPending(next: ClusterStatus["next"], alerts: readonly Alert[]): boolean {
  const own = alerts.filter((alert) => alert.rule === next?.rule && alert.severity !== "info");
  return own.length > 0 && own.every((alert) => alert.state === "pending");
}

/** The monitor's sentence for the worst problem of which nobody was notified. */
export const notNotifiedOf = (alerts: readonly Alert[]): string | undefined =>
  alerts.filter((alert) => alert.not_notified).sort((a, b) => (a.rank ?? 0) - (b.rank ?? 0))[0]?.not_notified ??
  undefined;

/** Firing alerts that most pages do not show. */
export const informationalOf = (alerts: readonly Alert[]): Alert[] =>
  alerts.filter((alert) => alert.state === "firing" && alert.severity === "info");

const TONES: Record<Headline["tone"], number> = { critical: 0, unknown: 1, warning: 2, notice: 3, ok: 4 };

/** What affects applications most first. */
export const byTone = (a: { headline: Headline }, b: { headline: Headline }) =>
  TONES[a.headline.tone] - TONES[b.headline.tone];
