// The share of the requests that fail, as the Overview states it.
import { digits, UNKNOWN } from "../text/units";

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
