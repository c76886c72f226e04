// The limits of the monitor's alert rules, in words and as lines of charts.
import type { CurrentMetrics, ExceededLimit, MetricLimit, Severity } from "../data/types";
import { digits, size } from "../text/units";

export type Values = Partial<CurrentMetrics["totals"]>;

export interface Threshold {
  /** In the unit of the metric. */
  at: number;
  severity: Severity;
  /** "threshold 10 ms" */
  text: string;
}

const short = (value: number) => Number(digits(value));

/** A value of a metric in the unit of its chart: "10 ms", "5 %". */
export function amountText(metric: string, value: number): string {
  if (metric.endsWith("_per_second")) return `${amountText(metric.replace(/_per_second$/, ""), value)}/s`;
  if (metric.endsWith("_seconds")) return `${short(value * 1000)} ms`;
  if (metric.endsWith("_ratio")) return `${short(value * 100)} %`;
  return metric.endsWith("_bytes") ? size(value) : String(short(value));
}

function thresholdOf(metric: string, severity: Severity, at: number): Threshold {
  const kind = severity === "info" ? "threshold" : `${severity} threshold`;
  return { at, severity, text: `${kind} ${amountText(metric, at)}` };
}

/** For a chart, the lowest first. Without the limits that are a share of another metric. */
export const thresholdsOf = (limits: readonly MetricLimit[], metric: string): Threshold[] =>
  limits
    .filter((limit) => limit.metric === metric && limit.share_of === null)
    .map(({ severity, above }) => thresholdOf(metric, severity, above))
    .sort((a, b) => a.at - b.at);

/** The current values of a member or of the cluster. The history does not record the limits, so past values have none. */
export type Measured = { exceeded_limits: readonly ExceededLimit[] } | undefined;

/** The limit that the monitor reports as exceeded by this metric. */
export function exceededBy(measured: Measured, metric: string): Threshold | undefined {
  const limit = measured?.exceeded_limits.find((each) => each.metric === metric);
  return limit && thresholdOf(metric, limit.severity, limit.threshold);
}

// A limit far above the values would flatten their line.
const NEAR = 10;

/** A chart has room for one line: the highest limit below its values, else the lowest one if it is near. */
export const toDraw = (thresholds: readonly Threshold[], largest: number): Threshold | undefined =>
  thresholds.findLast(({ at }) => at < largest) ?? thresholds.find(({ at }) => at <= largest * NEAR);
