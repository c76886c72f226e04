// All clusters, those that need attention first.
import type { ClusterSummary, Headline } from "../data/types";
import { UNKNOWN } from "../text/units";

const ORDER: Record<Headline["tone"], number> = { critical: 0, unknown: 1, warning: 2, notice: 3, ok: 4 };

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

/** How many more members may fail; less than 0 without quorum. */
function spareOf({ has_quorum: hasQuorum, failures_tolerated: spare }: ClusterSummary): number {
  if (hasQuorum === false) return -1;
  return spare ?? Number.POSITIVE_INFINITY;
}

const byName = (a: ClusterSummary, b: ClusterSummary) => a.name.localeCompare(b.name, "en", { numeric: true });

function byUrgency(a: ClusterSummary, b: ClusterSummary): number {
  const order = ORDER[a.headline.tone] - ORDER[b.headline.tone];
  if (order !== 0 || a.headline.tone === "ok") return order;
  const [spare, other] = [spareOf(a), spareOf(b)];
  if (spare !== other) return spare < other ? -1 : 1;
  return (a.headline.since ?? "").localeCompare(b.headline.since ?? "");
}

export type Order = "worst" | "name";

export const fleetOf = (clusters: readonly ClusterSummary[], order: Order = "worst"): ClusterSummary[] =>
  [...clusters].sort((a, b) => (order === "worst" && byUrgency(a, b)) || byName(a, b));
