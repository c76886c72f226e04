// The rows of the alert history. One fact often changes the alerts of several members or rules.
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

// Rules that report the same fact have different waits.
const SAME_FACT = 15 * 60_000;

function belongsTo(row: FoldedChange, { what, at, alert }: Change): boolean {
  const { cluster, rule, severity, summary } = row.alert;
  if (what !== row.what || alert.cluster !== cluster) return false;
  if (at === row.at && alert.rule === rule && alert.severity === severity) return true;
  return alert.summary === summary && Date.parse(row.at) - Date.parse(at) <= SAME_FACT;
}

/** `changes`: the newest first. A pending alert has not notified anyone, and most never do. */
export function foldChanges(changes: readonly Change[]): FoldedChange[] {
  const rows: FoldedChange[] = [];
  for (const change of changes.filter(({ what }) => what !== "pending")) {
    const { alert } = change;
    // What came after a later change of the same alert belongs to another episode.
    const last = rows.findLastIndex(({ alerts }) => alerts.some(({ id }) => id === alert.id));
    const row = rows.slice(last + 1).findLast((each) => belongsTo(each, change));
    if (!row) {
      rows.push({ ...change, alerts: [alert] });
      continue;
    }
    row.alerts.push(alert);
    row.at = change.at;
    if ((alert.pending_since ?? "") < (row.alert.pending_since ?? "")) row.alert = alert;
  }
  return rows;
}
