// All clusters, in the order of the monitor's urgency or by name.
import type { ClusterSummary, Headline } from "../data/types";
import { UNKNOWN } from "../text/units";

/** Classes that colour the quorum bar. */
export const CONDITIONS: Record<Headline["tone"], string> = {
  critical: "bad",
  unknown: "unsure",
  warning: "risk",
  notice: "risk",
  ok: "well",
};

/** A cluster looks well only if its alerts are known. */
export const shownTone = ({ headline }: ClusterSummary, alertsAreKnown: boolean): Headline["tone"] =>
  headline.tone === "ok" && !alertsAreKnown ? "unknown" : headline.tone;

export function versionOf({ version_min: least, version_max: most }: ClusterSummary): string {
  if (least === null) return UNKNOWN;
  return least === most ? least : `${least} – ${most}`;
}

const byName = (a: ClusterSummary, b: ClusterSummary) => a.name.localeCompare(b.name, "en", { numeric: true });

export type Order = "worst" | "name";

export const fleetOf = (clusters: readonly ClusterSummary[], order: Order = "worst"): ClusterSummary[] =>
  [...clusters].sort((a, b) => (order === "worst" && b.urgency - a.urgency) || byName(a, b));
