// Alerts that have one cause are one incident.
import type { Acknowledgement, Alert, Headline, Incident } from "../data/types";
import { bySeverity, byTone, seriousOf } from "./severity";

export interface OpenIncident {
  /** That of the alert if it has no incident yet. */
  id: string;
  headline: Headline;
  /** Those that fire, the cause first. */
  alerts: Alert[];
  /** What the list of incidents says; undefined: it is not that new. */
  known: Incident | undefined;
}

/** The most severe first, then the oldest. */
export const byRank = (a: Alert, b: Alert) =>
  bySeverity(a, b) || (a.pending_since ?? "").localeCompare(b.pending_since ?? "") || a.id.localeCompare(b.id);

/** The alerts that fire, by incident, the worst first. */
export function openIncidents(alerts: readonly Alert[], known: readonly Incident[]): OpenIncident[] {
  const byId = new Map(known.map((incident) => [incident.id, incident]));
  const groups = new Map<string, Alert[]>();
  for (const alert of alerts) {
    if (alert.state !== "firing") continue;
    const id = alert.incident_id ?? alert.id;
    const rows = groups.get(id);
    if (rows) rows.push(alert);
    else groups.set(id, [alert]);
  }
  const incidents = [...groups].map(([id, rows]): OpenIncident => {
    const incident = byId.get(id);
    const isCause = (alert: Alert) => Number(alert.id !== incident?.cause);
    rows.sort((a, b) => isCause(a) - isCause(b) || byRank(a, b));
    const worst = [...rows].sort(byRank)[0] as Alert;
    return { id, headline: incident?.headline ?? worst.headline, alerts: rows, known: incident };
  });
  const began = ({ known: incident, alerts: rows }: OpenIncident) =>
    incident?.started_at ?? rows[0]?.firing_since ?? "";
  const stopsWrites = ({ known: incident }: OpenIncident) => Number(Boolean(incident?.unavailable_seconds));
  return incidents.sort(
    (a, b) =>
      byTone(a, b) || stopsWrites(b) - stopsWrites(a) || began(a).localeCompare(began(b)) || a.id.localeCompare(b.id),
  );
}

/** Its alerts only wait to resolve. */
export const hasEnded = ({ alerts }: OpenIncident) => alerts.every((alert) => alert.problem_ended_at);

/** The pending alerts that have a row of their own, and for any alert those that the monitor folds into it. */
export function pendingOf(alerts: readonly Alert[]) {
  const folded = new Map(alerts.map((alert): [string, Alert[]] => [alert.id, []]));
  const pending: Alert[] = [];
  for (const alert of alerts.filter(({ state }) => state === "pending").sort(byRank))
    (folded.get(alert.folded_into ?? "") ?? pending).push(alert);
  return { pending, foldedInto: ({ id }: Alert) => folded.get(id) ?? [] };
}

/** The incidents to which the alerts belong. */
export const countIncidents = (alerts: readonly Alert[]): number =>
  new Set(alerts.map((alert) => alert.incident_id ?? alert.id)).size;

/** Who works on the clusters whose alerts are all acknowledged. */
export function peopleByCluster(
  alerts: readonly Alert[],
  acknowledgements: readonly Acknowledgement[],
): ReadonlyMap<string, string> {
  const by = new Map(acknowledgements.map((each) => [each.alert_id, each.by]));
  const people = new Map<string, Set<string | undefined>>();
  for (const { id, cluster } of seriousOf(alerts)) {
    people.set(cluster, (people.get(cluster) ?? new Set()).add(by.get(id)));
  }
  return new Map(
    [...people].flatMap(([cluster, names]) => (names.has(undefined) ? [] : [[cluster, [...names].join(", ")]])),
  );
}
