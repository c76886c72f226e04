// The scale of a chart, with room for the limit that the alert rules set on its metric.
import { useMemo } from "react";
import { useLimits } from "../data/cluster";
import { type Threshold, thresholdsOf, toDraw } from "../judge/limits";
import type { Chart } from "./metrics";
import type { Limit, Line } from "./plot";
import { largestOf, scaleOf } from "./scale";

const TONES = { info: "", warning: "warn", critical: "crit" } as const;

/** The threshold to draw, if any. `largest` and the result are in the unit of the chart. */
export function limitsIn(thresholds: readonly Threshold[], largest: number, factor: number): Limit[] {
  const drawn = toDraw(thresholds, largest / factor);
  if (!drawn) return [];
  return [{ at: drawn.at * factor, text: drawn.text, tone: largest > drawn.at * factor ? TONES[drawn.severity] : "" }];
}

/** `lines`: in the unit of the chart. */
export function useLimitedScale(
  cluster: string,
  { metric, factor }: Pick<Chart, "metric" | "factor">,
  lines: readonly Line[],
) {
  const all = useLimits(cluster);
  return useMemo(() => {
    const largest = largestOf(lines.map((line) => line.points));
    const limits = limitsIn(thresholdsOf(all, metric), largest, factor);
    return {
      limits,
      scale: scaleOf(
        largest,
        limits.map((limit) => limit.at),
      ),
    };
  }, [all, metric, factor, lines]);
}
