// The cells of a heat strip. Pure.
import { type Range, xOf } from "./scale";

/** A time with a known value. */
export interface Cell extends Range {
  /** From 0 (empty) to SHADES (the highest value). */
  shade: number;
}

export const SHADES = 16;

/** Follows the square root, so that a steady load is still visible next to a storm. Only 0 is empty. */
export const shadeOf = (value: number, highest: number): number =>
  value > 0 ? Math.min(SHADES, Math.max(1, Math.round(SHADES * Math.sqrt(value / highest)))) : 0;

/** One path for each shade, in an SVG that is 1000 wide and 1 high. */
export function heatPaths(cells: readonly Cell[], range: Range): [shade: number, path: string][] {
  const x = (time: number) => Math.min(1000, Math.max(0, 10 * xOf(time, range))).toFixed(1);
  const paths = new Map<number, string>();
  for (const { from, to, shade } of cells) {
    if (to <= range.from || from >= range.to) continue;
    paths.set(shade, `${paths.get(shade) ?? ""}M${x(from)} 0H${x(to)}V1H${x(from)}z`);
  }
  return [...paths];
}
