// The share of the requests that fail or are rejected, as the Overview states it.
import type { CurrentMetrics } from "../data/types";
import { digits, rate, UNKNOWN } from "../text/units";

/** "22 %", "0.4 %". A rare failure is not rounded to 0. */
export function failedShare(ratio: number | null | undefined): string {
  if (ratio == null) return UNKNOWN;
  const share = 100 * ratio;
  return share > 0 && share < 0.1 ? "< 0.1 %" : `${Number(digits(share, 2))} %`;
}

interface Failures {
  error_ratio: number | null;
  /** The one with most of the failures. The active monitor of a fleet may be a release without it. */
  failing_method?: string | null;
}

export const failingText = (failures: Failures | undefined) =>
  failures?.error_ratio && failures.failing_method ? `mostly ${failures.failing_method}` : "all methods";

/** A request counts as failed only after its timeout, so 0 is not a measurement while writes fail. */
export const failedRatio = (metrics: Pick<CurrentMetrics, "error_ratio" | "failing">) =>
  metrics.error_ratio === 0 && metrics.failing.writes ? null : metrics.error_ratio;

interface Rejections {
  /** The largest first. The active monitor of a fleet may be a release without it. */
  rejected?: readonly { code: string; method: string; per_second: number }[] | null;
}

/** "mostly Range: PermissionDenied"; empty: there are none. */
export function rejectedText(rejections: Rejections | undefined): string {
  const [most, ...others] = rejections?.rejected ?? [];
  return most ? `${others.length > 0 ? "mostly " : ""}${most.method}: ${most.code}` : "";
}

export const rejectedRates = ({ rejected }: Rejections) =>
  (rejected ?? []).map(({ code, method, per_second }) => `${method}: ${code}, ${rate(per_second)} per second`);
