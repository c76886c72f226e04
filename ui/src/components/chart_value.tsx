// The number next to a chart.
import type { Chart } from "../charts/metrics";
import { exceeded, type thresholdsOf } from "../judge/limits";
import { UNKNOWN } from "../text/units";
import { AboveLimit } from "./above_limit";

interface Props {
  chart: Chart;
  /** In the unit of the API. */
  value: number | "failing" | null;
  thresholds: ReturnType<typeof thresholdsOf>;
}

export function ChartValue({ chart, value, thresholds }: Props) {
  if (value === null) return UNKNOWN;
  if (value === "failing") return <span className="crit">failing</span>;
  return <AboveLimit limit={exceeded(thresholds, value)}>{chart.text(value * chart.factor)}</AboveLimit>;
}
