// The alerts of each incident, in the monitor's order.
import type { Alert, ClusterSummary, Headline, Incident } from "../data/types";

export interface OpenIncident {
  /** That of the alert if it has no incident yet. */
  id: string;
  headline: Headline;
  /** Those that fire, the leading one first. */
  alerts: Alert[];
  /** What the list of incidents says; undefined: it is not that new. */
  known: Incident | undefined;
}

type Ranked = { rank?: number | null } | undefined;
const rankOf = (ranked: Ranked) => ranked?.rank ?? Number.MAX_SAFE_INTEGER;

/** For alerts and incidents. What the monitor has not ranked keeps its order, at the end. */
export const byRank = (a: Ranked, b: Ranked) => rankOf(a) - rankOf(b);

/** The alerts that fire, by incident, the worst first. */
export function openIncidents(alerts: readonly Alert[], known: readonly Incident[]): OpenIncident[] {
  const byId = new Map(known.map((incident) => [incident.id, incident]));
  const groups = new Map<string, Alert[]>();
  for (const alert of alerts.filter(({ state }) => state === "firing").sort(byRank)) {
    const id = alert.incident_id ?? alert.id;
    const rows = groups.get(id);
    if (rows) rows.push(alert);
    else groups.set(id, [alert]);
  }
  const incidents = [...groups].map(([id, rows]): OpenIncident => {
    const incident = byId.get(id);
    return { id, headline: incident?.headline ?? (rows[0] as Alert).headline, alerts: rows, known: incident };
  });
  return incidents.sort((a, b) => byRank(a.known, b.known));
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

/**
 * The open incidents of the clusters of these alerts. The stream does not send an alert again when it joins another
 * incident, so the alerts are only counted if they belong to no cluster.
 */
export function countIncidents(alerts: readonly Alert[], clusters: readonly ClusterSummary[]): number {
  const counts = new Map(clusters.map((each) => [each.name, each.open_incidents?.count]));
  const others = alerts.filter((alert) => counts.get(alert.cluster) === undefined);
  const names = [...new Set(alerts.map((alert) => alert.cluster))];
  const counted = names.reduce((sum, name) => sum + (counts.get(name) ?? 0), 0);
  return counted + new Set(others.map((alert) => alert.incident_id ?? alert.id)).size;
}

/** Who works on the clusters whose active incidents are all acknowledged. */
export function peopleByCluster(incidents: readonly Incident[]): ReadonlyMap<string, string> {
  const people = new Map<string, Set<string | undefined>>();
  for (const { acknowledgement, cluster } of incidents.filter((each) => each.has_active_problem)) {
    people.set(cluster, (people.get(cluster) ?? new Set()).add(acknowledgement?.by));
  }
  return new Map(
    [...people].flatMap(([cluster, names]) => (names.has(undefined) ? [] : [[cluster, [...names].join(", ")]])),
  );
}
