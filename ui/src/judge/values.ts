// Values and limits of alerts, in the unit of their rule.
import type { Rule } from "../data/types";
import { digits, duration } from "../text/units";

export function valueText(value: number, unit: Rule["unit"] | undefined): string {
  if (unit === "seconds") return duration(value);
  const text = Number(digits(value)).toString();
  return unit === "percent" ? `${text} %` : unit === "per_second" ? `${text}/s` : text;
}

/** "640 ms, threshold 500 ms" */
export function againstLimit(value: number | null, limit: number | null, unit: Rule["unit"] | undefined): string {
  if (value === null) return "";
  return limit === null ? valueText(value, unit) : `${valueText(value, unit)}, threshold ${valueText(limit, unit)}`;
}
