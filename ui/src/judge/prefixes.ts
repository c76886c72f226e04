// How much each prefix takes and how fast it grows, from the monitor's own measurements or from a reading of etcd.
import type { CurrentMetrics, Prefixes, PrefixHistory } from "../data/types";
import { parse, since } from "../text/time";
import { count, integer, percent, size, UNKNOWN } from "../text/units";

export interface PrefixRow {
  key: string;
  /** Null: it is not a text, or stands for several. */
  prefix: string | null;
  name: string;
  keys: number;
  bytes: number;
  /** Bytes a day; null: not known. */
  growth: number | null;
  /** Longer prefixes that have much of its data. */
  parts?: PrefixRow[];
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
    parts: each.parts.map((part) => ({ ...part, key: part.prefix, name: part.prefix, growth: null })),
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
  }));
  return { keys: answer.keys, bytes: answer.bytes, growth: null, rows };
}

export interface CountState {
  /** "Counting keys: 420000 of 1000000." */
  text: string;
  /** How much is counted, from 0 to 1; null: unknown. */
  share: number | null;
  /** Or about to start. */
  isRunning: boolean;
}

export function countState({ progress, problem, next_at }: PrefixHistory, now: number): CountState {
  if (progress) {
    const { keys, expected_keys: expected } = progress;
    const all = expected === null ? "" : ` of ${integer(expected)}`;
    const text = `Counting keys: ${integer(keys)}${all}.${problem ? ` Paused: ${problem}.` : ""}`;
    return { text, share: expected ? keys / expected : null, isRunning: !problem };
  }
  if (problem) return { text: `The keys are not being counted: ${problem}.`, share: null, isRunning: false };
  const next = parse(next_at);
  const isDue = next !== undefined && next <= now;
  const text = isDue ? "Starting a count." : next === undefined ? "" : `Next count: ${since(next, now)}.`;
  return { text, share: null, isRunning: isDue };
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
  // The history still lists the prefixes whose keys were deleted.
  if (bytes === 0) return "";
  const [row] = sorted(rows, "size");
  if (!row || row.bytes < bytes * NOTABLE_SHARE) return "No single prefix stands out.";
  const largest = row.parts?.find((part) => 2 * part.bytes > row.bytes) ?? row;
  const share = `${percent(largest.bytes, bytes)} of the data.`;
  return largest.prefix === null
    ? `The largest group is “${largest.name}”, with ${share}`
    : `${largest.name} holds ${share}`;
}

/** How the number of keys has changed since they were counted. `present`: of the whole cluster. */
export function changedKeysText(
  { keys, under, outdated }: Pick<PrefixHistory, "keys" | "under" | "outdated">,
  present: number | null | undefined,
): string {
  if (outdated || under || keys === null || present == null || present === keys) return "";
  return `The cluster now has ${count(Math.abs(present - keys), present < keys ? "fewer key" : "more key")}.`;
}

/** Why the database is larger than the sum of its keys. etcd does not report the size of old revisions alone. */
export function excludedText(metrics: Pick<CurrentMetrics, "db_size" | "db_size_in_use"> | undefined): string {
  const { db_size_in_use: used, db_size: file } = metrics ?? {};
  const excluded = "Sizes exclude old revisions and free pages.";
  if (used == null || file == null) return excluded;
  return `${excluded} The database uses ${size(used)} with old revisions and overhead, in a file of ${size(file)}.`;
}
