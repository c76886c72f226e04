// The time that a current value covers, as the monitor reports it.
import type { CurrentMetrics } from "../data/types";
import { exact } from "./units";

export type Windows = CurrentMetrics["windows"];

export const lastText = (seconds: number) => `last ${seconds < 120 ? `${seconds} s` : exact(seconds)}`;

/** "last 30 s"; empty for a metric without a window. */
export function windowText(metric: string, windows: Windows | undefined): string {
  if (!windows || metric === "db_growth_bytes_per_second") return "";
  if (/^(probe|peer_rtt)_/.test(metric)) return lastText(windows.probes_seconds);
  if (/_p\d+_seconds$/.test(metric)) return lastText(windows.quantiles_seconds);
  return /_(per_second|ratio|cores)$/.test(metric) ? lastText(windows.rates_seconds) : "";
}

/** "ms, last 60 s" */
export const withWindow = (label: string, metric: string, windows: Windows | undefined): string =>
  [label, windowText(metric, windows)].filter(Boolean).join(", ");
