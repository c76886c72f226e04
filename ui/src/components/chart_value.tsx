// The number next to a chart.
import type { Chart } from "../charts/metrics";
import type { Threshold } from "../judge/limits";
import { UNKNOWN } from "../text/units";
import { AboveLimit } from "./above_limit";

interface Props {
  chart: Chart;
  /** In the unit of the API. */
  value: number | "failing" | null;
  /** The limit that the value exceeds. */
  limit: Threshold | undefined;
}

export function ChartValue({ chart, value, limit }: Props) {
  if (value === null) return UNKNOWN;
  if (value === "failing") return <span className="crit">failing</span>;
  return <AboveLimit limit={limit}>{chart.text(value * chart.factor)}</AboveLimit>;
}
