// How much each prefix takes and how fast it grows, from the monitor's own measurements or from a reading of etcd.
import type { CurrentMetrics, Key, Prefixes, PrefixHistory, WriteHistory } from "../data/types";
import { partsOf, printable } from "../text/names";
import { parse, since } from "../text/time";
import { count, integer, percent, size, UNKNOWN } from "../text/units";
import { writesBelow, writesOfKey } from "./writes";

export interface PrefixRow {
  id: string;
  /** Null: it is not a text, or stands for several. Empty: the keys without a slash. */
  prefix: string | null;
  /** Set if the row is a single key. */
  key?: Pick<Key, "key" | "key_base64">;
  /** Without the levels above the table. */
  name: string;
  /** False: `name` describes a group. */
  isNamed: boolean;
  /** It has only the keys that the longer prefixes of other rows leave. */
  isRemainder?: boolean;
  isPart?: boolean;
  keys: number;
  bytes: number;
  /** Bytes a day; null: not known. */
  growth: number | null;
  /** Per second; null: not known. */
  writes: number | null;
  /** Longer prefixes that have much of its data. */
  parts: PrefixRow[];
}

export interface PrefixUse {
  under: string;
  /** Read from etcd; otherwise from the last count. */
  isLive: boolean;
  keys: number;
  bytes: number;
  growth: number | null;
  rows: PrefixRow[];
}

const PLAIN = { isNamed: true, growth: null, writes: null, parts: [] };

export function measured(answer: PrefixHistory): PrefixUse {
  const rows = answer.prefixes.map(({ prefix, keys, bytes, growth_bytes_per_day: growth, parts }) => ({
    ...{ ...PLAIN, prefix, keys, bytes, growth },
    id: prefix ?? "smaller",
    name: prefix === null ? "other prefixes" : prefix || "keys without a slash",
    isNamed: Boolean(prefix),
    isRemainder: answer.prefixes.some((each) => prefix && each.prefix !== prefix && each.prefix?.startsWith(prefix)),
    parts: parts.map((part) => ({ ...PLAIN, ...part, id: `part ${part.prefix}`, name: part.prefix, isPart: true })),
  }));
  const { under, keys, bytes, growth_bytes_per_day: growth } = answer;
  return { under, isLive: false, keys: keys ?? 0, bytes: bytes ?? 0, growth, rows };
}

export function read(answer: Prefixes): PrefixUse {
  const under = answer.under ?? "";
  const folder = under.slice(0, under.lastIndexOf("/") + 1);
  const rows = answer.prefixes.map(({ prefix, prefix_base64: base64, keys, bytes, growth_bytes_per_day: growth }) => {
    const whole = prefix ?? atob(base64 ?? "");
    const isKey = keys === 1 && (!whole.endsWith("/") || prefix === under);
    return {
      ...{ ...PLAIN, prefix, keys, bytes, growth: growth ?? null },
      ...(isKey ? { key: { key: prefix, key_base64: base64 } } : {}),
      id: prefix ?? `base64:${base64}`,
      name: prefix === null ? `base64:${base64 ?? UNKNOWN}` : prefix.slice(folder.length) || prefix,
    };
  });
  return { under, isLive: true, keys: answer.keys, bytes: answer.bytes, growth: null, rows };
}

export function withWrites(rows: readonly PrefixRow[], answer: WriteHistory | undefined): PrefixRow[] {
  const writesOf = ({ prefix, key, isRemainder }: PrefixRow) =>
    prefix === null || isRemainder ? null : key ? writesOfKey(answer, prefix) : writesBelow(answer, prefix);
  return rows.map((row) => ({ ...row, writes: writesOf(row), parts: withWrites(row.parts, answer) }));
}

/** The way from the top to a prefix: "/shop/", "carts/". */
export function levelsOf(prefix: string): { name: string; prefix: string }[] {
  return [...prefix.matchAll(/\/*[^/]+\/?|\/+/g)].map(({ 0: name, index }) => ({
    name,
    prefix: prefix.slice(0, index + name.length),
  }));
}

/** "+31.0 MB", "−3.00 kB" */
export function growthText(bytes: number | null): string {
  if (bytes === null) return UNKNOWN;
  if (Math.abs(bytes) < 0.5) return "0";
  return `${bytes > 0 ? "+" : "−"}${size(Math.abs(bytes))}`;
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

export type Order = "size" | "keys" | "growth" | "writes";

/** The highest first. Unknown values come last. */
export function sorted(rows: readonly PrefixRow[], order: Order): PrefixRow[] {
  const value = (row: PrefixRow) => row[order === "size" ? "bytes" : order] ?? Number.NEGATIVE_INFINITY;
  return [...rows].sort((a, b) => value(b) - value(a) || b.bytes - a.bytes);
}

// Below this share, naming the largest prefix would suggest that it matters.
const NOTABLE_SHARE = 0.1;
const NAME_IN_TITLE = 40;

/** "/registry/events/ holds 49 % of the data." */
export function largestText({ rows, bytes }: Pick<PrefixUse, "rows" | "bytes">): string {
  // The history still lists the prefixes whose keys were deleted.
  if (bytes === 0) return "";
  const [row] = sorted(rows, "size");
  if (!row || row.bytes < bytes * NOTABLE_SHARE) return `No single ${row?.key ? "key" : "prefix"} stands out.`;
  if (row.key && rows.length === 1) return "";
  const largest = row.parts.find((part) => 2 * part.bytes > row.bytes) ?? row;
  const share = `${percent(largest.bytes, bytes)} of the data.`;
  if (!largest.isNamed) return `The largest group is “${largest.name}”, with ${share}`;
  const { start, end } = partsOf(printable(largest.name), NAME_IN_TITLE);
  return `${start}${end && `…${end}`} holds ${share}`;
}

/** How the number of keys has changed since they were counted. */
export function changedKeysText(of: "cluster" | "prefix", keys: number | null, present: number | null | undefined) {
  if (keys === null || present == null || present === keys) return "";
  return `The ${of} now has ${count(Math.abs(present - keys), present < keys ? "fewer key" : "more key")}.`;
}

/** Why the database is larger than the sum of its keys. etcd does not report the size of old revisions alone. */
export function excludedText(metrics: Pick<CurrentMetrics, "db_size" | "db_size_in_use"> | undefined): string {
  const { db_size_in_use: used, db_size: file } = metrics ?? {};
  if (used == null || file == null) return "Sizes exclude old revisions and free pages.";
  return `The database uses ${size(used)} with old revisions and overhead, in a file of ${size(file)}.`;
}
