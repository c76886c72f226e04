// The share of the requests that fail, as the Overview states it.
import { digits, UNKNOWN } from "../text/units";

/** "22 %", "0.4 %". A rare failure is not rounded to 0. */
export function failedShare(ratio: number | null | undefined): string {
  if (ratio == null) return UNKNOWN;
  const share = 100 * ratio;
  return share > 0 && share < 0.1 ? "< 0.1 %" : `${Number(digits(share, 2))} %`;
}

/** `method`: the one with most of the failures. */
export const failingText = (method: string | null | undefined) => (method ? `mostly ${method}` : "all methods");
