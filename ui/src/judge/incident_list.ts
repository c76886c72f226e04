// Which incidents come first, and the groups of their list.
import type { Incident } from "../data/types";
import { parse } from "../text/time";
import { byTone } from "./severity";

const isInformational = ({ severity }: Incident) => Number(severity === "info");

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
