// Which incidents come first, and the groups of their list.
import type { Incident } from "../data/types";
import { parse } from "../text/time";
import { byTone } from "./severity";

const isInformational = ({ severity }: Incident) => Number(severity === "info");

/** Its problem has ended, though its alerts may still wait to resolve. */
export const hasRecovered = (incident: Incident) => incident.recovered_after_seconds !== null;

/** The worst first, then those that stop writes, then the oldest. Informational ones come last. */
export function byUrgency(a: Incident, b: Incident): number {
  return (
    isInformational(a) - isInformational(b) ||
    byTone(a, b) ||
    Number(Boolean(b.unavailable_seconds)) - Number(Boolean(a.unavailable_seconds)) ||
    a.started_at.localeCompare(b.started_at) ||
    a.cluster.localeCompare(b.cluster, "en", { numeric: true })
  );
}

export interface Month {
  /** Milliseconds: a time in this month. */
  at: number;
  incidents: Incident[];
  /** Seconds without writes. */
  unavailable: number;
}

/** Incidents that have ended, by the month of their end. */
export function monthsOf(ended: readonly Incident[], nameOf: (time: number) => string): Month[] {
  const months = new Map<string, Month>();
  for (const incident of ended) {
    const at = parse(incident.ended_at) ?? 0;
    const month = months.get(nameOf(at)) ?? { at, incidents: [], unavailable: 0 };
    month.incidents.push(incident);
    month.unavailable += incident.unavailable_seconds ?? 0;
    months.set(nameOf(at), month);
  }
  return [...months.values()];
}

const RECOVERED = "Ended, alerts not yet resolved";

/** The open incidents by their group. The first group is what the bar counts. */
export function openGroupsOf(open: readonly Incident[]): [title: string, incidents: Incident[]][] {
  const titleOf = (incident: Incident) =>
    hasRecovered(incident) ? RECOVERED : isInformational(incident) ? "Informational" : "Open";
  return ["Open", "Informational", RECOVERED]
    .map((title): [string, Incident[]] => [title, open.filter((each) => titleOf(each) === title)])
    .filter(([, incidents]) => incidents.length > 0);
}
