// Which quantile of a latency a page shows. The monitor reports no p99 while its samples are too few.
import type { CurrentMetrics } from "../data/types";
import type { Values } from "./limits";

export interface Quantile {
  metric: string;
  name: "p99" | "median";
}

/** `timed`: how the metrics begin, such as "probe_read". `values`: all that are shown under one label. */
export function quantileOf(timed: string, values: readonly Values[]): Quantile {
  const [tail, median] = [`${timed}_p99_seconds`, `${timed}_p50_seconds`];
  const has = (metric: string) => values.some((each) => each[metric] != null);
  return has(median) && !has(tail) ? { metric: median, name: "median" } : { metric: tail, name: "p99" };
}

/** For the read probes of members: the median also while the Overview's chart of the cluster has no p99. */
export function probeQuantileOf(totals: Values | undefined, members: readonly Values[]): Quantile {
  const ofCluster = quantileOf("probe_read", [totals ?? {}]);
  return ofCluster.name === "median" ? ofCluster : quantileOf("probe_read", members);
}

export interface Latency extends Quantile {
  source: "probe" | "server";
  seconds: number;
}

/** Of the cluster, from `totals` like the numbers beside the charts. Undefined: unknown. */
export function latencyOf(
  { sources, totals }: Pick<CurrentMetrics, "sources" | "totals">,
  operation: "read" | "write",
): Latency | undefined {
  const origin = sources[`${operation}_latency`];
  if (!origin) return undefined;
  const source = origin === "probe" ? "probe" : "server";
  const quantile = quantileOf(`${source}_${operation}`, [totals]);
  const seconds = totals[quantile.metric];
  return seconds == null ? undefined : { ...quantile, source, seconds };
}
