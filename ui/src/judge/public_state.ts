// The state of a cluster for a browser without a login, which gets no headline.
import type { ClusterStatus, CurrentMetrics, Headline } from "../data/types";

export interface PublicState {
  text: string;
  tone: Headline["tone"];
}

/** The worst first. */
export const PUBLIC_ORDER: readonly Headline["tone"][] = ["critical", "warning", "unknown", "ok"];

export function publicStateOf(status: ClusterStatus | undefined, metrics: CurrentMetrics | undefined): PublicState {
  if (!status) return { text: "unknown", tone: "unknown" };
  if (status.state === "healthy") return { text: "healthy", tone: "ok" };
  // Before its first attempt has failed, the monitor has no critical finding.
  const isCritical = status.verdicts.some(({ severity }) => severity === "critical");
  if (isCritical && metrics?.totals.up === 0) return { text: "no member responds", tone: "critical" };
  if (status.state === "unknown") return { text: "unknown", tone: "unknown" };
  if (status.has_quorum === false) return { text: "unhealthy, no quorum", tone: "critical" };
  return { text: "unhealthy", tone: isCritical ? "critical" : "warning" };
}
