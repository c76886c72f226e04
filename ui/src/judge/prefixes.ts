// How much each prefix takes and how fast it grows, from the monitor's own measurements or from a reading of etcd.
import type { Prefixes, PrefixHistory } from "../data/types";
import { percent, UNKNOWN } from "../text/units";

export interface PrefixRow {
  key: string;
  /** Null: it is not a text, or stands for several. */
  prefix: string | null;
  name: string;
  keys: number;
  bytes: number;
  /** Bytes a day; null: not known. */
  growth: number | null;
  writes: number | null;
}

export interface PrefixUse {
  keys: number;
  bytes: number;
  growth: number | null;
  rows: PrefixRow[];
}

export function measured(answer: PrefixHistory): PrefixUse {
  const rows = answer.prefixes.map((each) => ({
    key: each.prefix ?? "smaller",
    prefix: each.prefix || null,
    name: each.prefix === null ? "other prefixes" : each.prefix || "keys without a slash",
    keys: each.keys,
    bytes: each.bytes,
    growth: each.growth_bytes_per_day,
    writes: each.writes_per_second,
  }));
  return { keys: answer.keys ?? 0, bytes: answer.bytes ?? 0, growth: answer.growth_bytes_per_day, rows };
}

export function read(answer: Prefixes): PrefixUse {
  const rows = answer.prefixes.map((each) => ({
    key: each.prefix ?? each.prefix_base64 ?? "",
    prefix: each.prefix,
    name: each.prefix ?? (each.prefix_base64 ? `base64:${each.prefix_base64}` : UNKNOWN),
    keys: each.keys,
    bytes: each.bytes,
    growth: each.growth_bytes_per_day,
    writes: each.writes_per_second,
  }));
  return { keys: answer.keys, bytes: answer.bytes, growth: null, rows };
}

export type Order = "size" | "growth";

/** Prefixes whose growth is not known come last. */
export function sorted(rows: readonly PrefixRow[], order: Order): PrefixRow[] {
  const value = (row: PrefixRow) => (order === "size" ? row.bytes : (row.growth ?? Number.NEGATIVE_INFINITY));
  return [...rows].sort((a, b) => value(b) - value(a) || b.bytes - a.bytes);
}

// Below this share, naming the largest prefix would suggest that it matters.
const NOTABLE_SHARE = 0.1;

/** "/registry/events/ holds 49 % of the data." */
export function largestText({ rows, bytes }: Pick<PrefixUse, "rows" | "bytes">): string {
  const [largest] = sorted(rows, "size");
  if (!largest || largest.bytes < bytes * NOTABLE_SHARE) return "No single prefix stands out.";
  const share = `${percent(largest.bytes, bytes)} of the data.`;
  return largest.prefix === null
    ? `The largest group is “${largest.name}”, with ${share}`
    : `${largest.name} holds ${share}`;
}
