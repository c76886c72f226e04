// The rows of the alert history. A rule often changes state for every member at once, which is one fact.
import type { Alert } from "../data/types";

export interface Change {
  what: string;
  at: string;
  alert: Alert;
}

/** `alert` is the one that began first, because its summary has the duration of the whole problem. */
export interface FoldedChange extends Change {
  alerts: Alert[];
}

export function foldChanges(changes: readonly Change[]): FoldedChange[] {
  const rows = new Map<string, FoldedChange>();
  for (const change of changes) {
    const { what, at, alert } = change;
    const key = JSON.stringify([at, what, alert.cluster, alert.rule, alert.severity]);
    const row = rows.get(key) ?? { ...change, alerts: [] };
    rows.set(key, row);
    row.alerts.push(alert);
    if ((alert.pending_since ?? "") < (row.alert.pending_since ?? "")) row.alert = alert;
  }
  return [...rows.values()];
}
