// The groups of the list of incidents.
import type { Incident } from "../data/types";
import { hasBlindSpot } from "../text/incident";
import { parse } from "../text/time";

export interface Month {
  /** Milliseconds: a time in this month. */
  at: number;
  incidents: Incident[];
  /** Seconds without writes. */
  unavailable: number;
  /** Some of that time was not measured. */
  isMinimum: boolean;
}

/** Incidents that have ended, by the month of their end. */
export function monthsOf(ended: readonly Incident[], nameOf: (time: number) => string): Month[] {
  const months = new Map<string, Month>();
  for (const incident of ended) {
    const at = parse(incident.ended_at) ?? 0;
    const month = months.get(nameOf(at)) ?? { at, incidents: [], unavailable: 0, isMinimum: false };
    month.incidents.push(incident);
    const { unavailable_seconds: seconds } = incident;
    month.unavailable += seconds ?? 0;
    month.isMinimum ||= seconds === null || (seconds > 0 && hasBlindSpot(incident));
    months.set(nameOf(at), month);
  }
  return [...months.values()];
}

const RECOVERED = "Ended, alerts not yet resolved";

/** The open incidents by their group. The first group is what the bar counts. */
export function openGroupsOf(open: readonly Incident[]): [title: string, incidents: Incident[]][] {
  const titleOf = (incident: Incident) =>
    !incident.has_active_problem ? RECOVERED : incident.severity === "info" ? "Informational" : "Open";
  return ["Open", "Informational", RECOVERED]
    .map((title): [string, Incident[]] => [title, open.filter((each) => titleOf(each) === title)])
    .filter(([, incidents]) => incidents.length > 0);
}
