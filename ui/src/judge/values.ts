// Values and limits of alerts, in the unit of their rule.
import type { Rule } from "../data/types";
import { digits, duration } from "../text/units";

export function valueText(value: number, unit: Rule["unit"] | undefined): string {
  if (unit === "seconds") return duration(value);
  const text = Number(digits(value)).toString();
  return unit === "percent" ? `${text} %` : unit === "per_second" ? `${text}/s` : text;
}

const TIME_UNITS = [
  ["h", 3600],
  ["m", 60],
  ["s", 1],
] as const;

// Hides the errors of binary fractions.
const unrounded = (value: number) => Number(value.toPrecision(12));

/** A limit as the configuration takes it, never rounded: "1250ms", "150s", "99.95%". */
export function limitText(value: number, unit: Rule["unit"] | undefined): string {
  if (unit !== "seconds") return `${unrounded(value)}${unit === "percent" ? "%" : unit === "per_second" ? "/s" : ""}`;
  if (value === 0) return "0s";
  const [name, length] = TIME_UNITS.find(([, each]) => value % each === 0) ?? ["ms", 0.001];
  return `${unrounded(value / length)}${name}`;
}

/** "640 ms, threshold 500ms" */
export function againstLimit(value: number | null, limit: number | null, unit: Rule["unit"] | undefined): string {
  if (value === null) return "";
  return limit === null ? valueText(value, unit) : `${valueText(value, unit)}, threshold ${limitText(limit, unit)}`;
}
