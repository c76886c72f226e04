// The rows of the table of writes, by the number of writes or by their size.
import { type Cell, shadeOf } from "../charts/heat";
import type { Range } from "../charts/scale";
import type { WriteGroup, WriteHistory, WriteRates } from "../data/types";
import { printable } from "../text/names";
import { parse } from "../text/time";

export type Measure = "writes" | "bytes";

export interface WriteRow {
  /** The same in the answers for all periods. */
  id: string;
  name: string;
  /** What a row below a group is; empty for a group. */
  kind: "" | "namespace" | "prefix" | "key";
  /** Where the Keys page shows its keys. */
  prefix: string | null;
  writer: string | null;
  /** Per second; null: unknown. */
  rate: number | null;
  before: number | null;
  /** One value for each time of the answer; null: nothing was sampled. */
  series: readonly (number | null)[];
  details: WriteRow[];
}

const valuesOf = (rates: WriteRates, measure: Measure) => ({
  rate: rates[`${measure}_per_second`],
  before: rates[`${measure}_per_second_before`],
  series: rates[`${measure}_over_time`],
});

const byRate = (a: WriteRow, b: WriteRow) => (b.rate ?? 0) - (a.rate ?? 0);

function rowOf(group: WriteGroup, measure: Measure, showsKeys: boolean): WriteRow {
  const common = (id: unknown[], { name, writer, rates }: WriteGroup["parts"][number]) => ({
    id: JSON.stringify([group.prefix, ...id]),
    name: printable(name),
    writer: writer && printable(writer),
    ...valuesOf(rates, measure),
  });
  const details = (kind: WriteRow["kind"], all: WriteGroup["parts"]) =>
    all.map((each): WriteRow => ({ ...common([kind, each.name], each), kind, prefix: null, details: [] })).sort(byRate);
  // An object of Kubernetes is known by its namespace and name.
  const keyPrefix = group.resource === null ? (group.prefix ?? "") : "";
  return {
    ...common([], group),
    kind: "",
    prefix: group.prefix || null,
    details: [
      ...details(group.resource === null ? "prefix" : "namespace", group.parts),
      ...details("key", showsKeys ? group.keys.map((key) => ({ ...key, name: keyPrefix + key.name })) : []),
    ],
  };
}

/** The highest rate first, and the sum of the smaller groups last. */
function rowsOf({ groups, shows_keys }: WriteHistory, measure: Measure): WriteRow[] {
  const rows = (isRest: boolean) =>
    groups.filter(({ prefix }) => (prefix === null) === isRest).map((group) => rowOf(group, measure, shows_keys));
  return [...rows(false).sort(byRate), ...rows(true)];
}

/** The rate before the period or, if that was not sampled, in its first sampled step. */
function usualRate(rates: WriteRates, measure: Measure): number | undefined {
  const { before, series } = valuesOf(rates, measure);
  return before ?? series.find((rate) => rate !== null);
}

/** Bytes if the values have become much larger than before, as in the monitor's sentence about a rise. */
export function risenMeasure(answer: WriteHistory | undefined): Measure {
  const total = answer?.total;
  if (!total) return "writes";
  const [usualWrites, usualBytes] = [usualRate(total, "writes"), usualRate(total, "bytes")];
  if (!usualWrites || !usualBytes) return "writes";
  const bytes = total.bytes_per_second / usualBytes;
  const writes = total.writes_per_second / usualWrites;
  return bytes > 2 * Math.max(1, writes) ? "bytes" : "writes";
}

/** The rows of the selected period, then the other rows of the whole range, whose strips can still be selected in. */
export function rowsIn(whole: WriteHistory, period: WriteHistory | undefined, measure: Measure): WriteRow[] {
  if (!period) return rowsOf(whole, measure);
  const rows = rowsOf(period, measure);
  // Without samples, or if the row may be part of the sum of the smaller groups, its rate is unknown.
  const rate = period.total === null || period.groups.some(({ prefix }) => prefix === null) ? null : 0;
  const absent = rowsOf(whole, measure).filter(({ id }) => !rows.some((row) => row.id === id));
  return [...rows, ...absent.map((row) => ({ ...row, rate, before: null, writer: null, details: [] }))];
}

// The monitor lists at most this many parts of a group.
const LISTED_PARTS = 3;

// With more of a group outside of its listed parts, their sum would understate a prefix.
const MOST_UNLISTED = 0.1;

const sumOf = (rows: readonly { rates: WriteRates }[]) =>
  rows.reduce((sum, { rates }) => sum + rates.writes_per_second, 0);

function writesInGroup(group: WriteGroup, prefix: string): number | null {
  const rest = prefix.slice(group.prefix?.length);
  const part = group.parts.find(({ name }) => (group.resource === null ? name === prefix : `${name}/` === rest));
  if (part) return part.rates.writes_per_second;
  const outermost = group.parts.filter((each) => !group.parts.some((p) => p !== each && each.name.startsWith(p.name)));
  const below = outermost.filter(({ name }) => name.startsWith(prefix));
  if (below.length > 0) return sumOf(outermost) >= (1 - MOST_UNLISTED) * sumOf([group]) ? sumOf(below) : null;
  return /^[^/]*\/$/.test(rest) && group.parts.length < LISTED_PARTS ? 0 : null;
}

/** Writes per second below a prefix. Null: unknown, because the history does not list this prefix separately. */
export function writesBelow(answer: WriteHistory | undefined, prefix: string): number | null {
  if (!answer?.total) return null;
  const { groups } = answer;
  // The empty prefix stands for the keys without a slash, some of which have groups such as "session:".
  const inner = groups.filter((each) =>
    prefix ? each.prefix?.startsWith(prefix) : each.prefix?.includes("/") === false,
  );
  const outer = groups.find((each) => (each.prefix ? prefix.startsWith(each.prefix) : each.prefix === prefix));
  if (outer?.prefix === prefix) return sumOf(prefix ? [outer] : inner);
  if (outer) return writesInGroup(outer, prefix);
  return groups.some((each) => each.prefix === null) ? null : sumOf(inner);
}

/** Null: unknown, because the history lists only the most written keys. */
export function writesOfKey(answer: WriteHistory | undefined, key: string): number | null {
  const group = answer?.groups.find(({ prefix }) => prefix !== null && key.startsWith(prefix));
  return group?.keys.find(({ name }) => `${group.prefix}${name}` === key)?.rates.writes_per_second ?? null;
}

/** A row's rate in one step of time. */
export type Step = Cell & { rate: number };

function stepsOf(answer: WriteHistory, { series }: WriteRow, highest: number): Step[] {
  return answer.times.flatMap((time, index) => {
    const [from, rate] = [parse(time), series[index]];
    if (from === undefined || rate == null) return [];
    return { from, to: from + 1000 * answer.step_seconds, rate, shade: shadeOf(rate, highest) };
  });
}

/**
 * The strips of all rows by their id, on one scale. A row that only the selected period has is too small to be listed
 * for the whole range, so its strip is unknown outside of that period.
 */
export function stripsOf(whole: WriteHistory, period: WriteHistory | undefined, measure: Measure): Map<string, Step[]> {
  const highest = Math.max(0, ...rowsOf(whole, measure).flatMap(({ series }) => series.map((rate) => rate ?? 0)));
  const strips = (answer: WriteHistory) =>
    rowsOf(answer, measure)
      .flatMap((row) => [row, ...row.details])
      .map((row): [string, Step[]] => [row.id, stepsOf(answer, row, highest)]);
  return new Map([...(period ? strips(period) : []), ...strips(whole)]);
}

/** Null: nothing was sampled then. */
export const rateAt = (steps: readonly Step[], time: number): number | null =>
  steps.findLast(({ from, to }) => from <= time && time <= to)?.rate ?? null;

/** The whole steps that a selection touches. */
export function inSteps({ from, to }: Range, { step_seconds }: WriteHistory): Range {
  const step = 1000 * step_seconds;
  return { from: Math.floor(from / step) * step, to: Math.ceil(to / step) * step };
}

/** The period as the monitor evaluated it: in whole steps. */
export const periodOf = ({ from, to }: { from: string; to: string }): Range => ({
  from: parse(from) ?? 0,
  to: parse(to) ?? 0,
});

/** The period from its first sampled step on. Rates do not cover the time before it. */
export function sampledPeriodOf({ from, to, times, total }: WriteHistory): Range {
  const first = times.find((_, index) => total?.writes_over_time[index] != null);
  return periodOf({ from: first ?? from, to });
}
