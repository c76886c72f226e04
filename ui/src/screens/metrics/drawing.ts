// Which lines a chart has, given the history and what the user chose. Pure.
import { memberTone } from "../../charts/metrics";
import type { Line } from "../../charts/plot";
import { type Point, type Spread, spreadOf } from "../../charts/scale";
import type { Column } from "../../components/columns";
import { type Histories, WHOLE_CLUSTER } from "../../data/history";
import type { Panel, Part, Source } from "./panels";

export interface DrawnLine {
  /** The same for a member in all charts, so that it is hidden in all of them. */
  key: string;
  name: string;
  tone: string;
  /** Null: no current value belongs to the line. */
  metric: string | null;
  /** Id in hex; null: the whole cluster. */
  member: string | null;
  /** In the unit of the chart, like `spread`. */
  points: readonly Point[];
  spread: Spread | undefined;
  isLayer?: boolean;
}

export interface Choices {
  byMember: boolean;
  operation: string | null;
  /** Name of the part that is shown for each member. */
  part: string | null;
}

export interface Drawing {
  source: Source;
  /** Sets the unit. With a line for each member, it is their metric. */
  part: Part;
  ofMembers: boolean;
  lines: DrawnLine[];
  gap: number;
  /** Why lines are missing. */
  note: string;
}

const hasPoints = (history: Histories, { metric }: Part) =>
  history(metric).cluster.length > 0 || [...history(metric).members.values()].some((points) => points.length > 0);

export const hasData = (history: Histories, { parts }: Source) => parts.some((part) => hasPoints(history, part));

/** The share of the medians that have a p99. The quantiles of a single probe are equal, which does not count. */
function tailShare(history: Histories, { parts }: Source): number {
  const [tail = [], , medians = []] = parts.map(({ metric }) => history(metric).cluster);
  const median = new Map(medians);
  if (tail.every(([at, value]) => median.get(at) === value)) return 0;
  return tail.length / Math.max(1, medians.length);
}

function sourceOf({ sources }: Panel, history: Histories, operation: string | null): Source {
  const chosen = sources.filter((source) => source.operation === operation);
  const allowed = chosen.length > 0 ? chosen : sources;
  const filled = allowed.filter((source) => hasData(history, source));
  return filled.find((source) => tailShare(history, source) >= 0.5) ?? filled[0] ?? (allowed.at(-1) as Source);
}

function lineOf(history: Histories, { metric, factor }: Part, member: string | null) {
  const series = history(metric);
  const stored = member === null ? series.cluster : (series.members.get(member) ?? []);
  const spread = series.spreads?.get(member ?? WHOLE_CLUSTER) ?? spreadOf(stored);
  return {
    metric,
    member,
    points: stored.map(([at, value]): Point => [at, value * factor]),
    spread: spread && { min: spread.min * factor, average: spread.average * factor, max: spread.max * factor },
  };
}

/** The total, the parts that are not always 0, and a layer for the times that have only a total. */
function layersOf([total, ...parts]: DrawnLine[]): DrawnLine[] {
  if (!total) return [];
  const split = new Set(parts.flatMap(({ points }) => points.map(([at]) => at)));
  const points = total.points.filter(([at]) => !split.has(at));
  const rest = { key: `${total.key} rest`, name: "no breakdown", tone: "soft", metric: null, member: null };
  const layers = [...parts, ...(split.size > 0 ? [{ ...rest, points, spread: spreadOf(points) }] : [])];
  const shown = layers.filter((layer) => layer.points.some(([, value]) => value > 0));
  return [total, ...shown.map((layer) => ({ ...layer, isLayer: true }))];
}

function quantileNote(share: number, { unit }: Source): string {
  const samples = unit.endsWith("probe") ? "probes" : "requests";
  if (share === 0) return `Too few ${samples} for p99.`;
  return share < 0.9 ? `p95 and p99 are drawn only where there were enough ${samples} or a stall.` : "";
}

/** The parts that say something of their own. */
function distinctParts(history: Histories, { parts }: Source): Part[] {
  const median = new Map(history(parts.at(-1)?.metric ?? "").cluster);
  const differs = ({ metric }: Part) => history(metric).cluster.some(([at, value]) => median.get(at) !== value);
  return parts.filter((part) => part === parts.at(-1) || differs(part));
}

export function drawingOf(panel: Panel, history: Histories, columns: readonly Column[], choices: Choices): Drawing {
  const source = sourceOf(panel, history, choices.operation);
  const isQuantiles = panel.kind === "quantiles" && hasData(history, source);
  const parts = isQuantiles ? distinctParts(history, source) : source.parts;
  const ofMembers = choices.byMember || panel.kind === "members";
  const part = (ofMembers && source.parts.find(({ name }) => name === choices.part)) || (parts[0] as Part);
  const common = { source, part, ofMembers, gap: Math.max(...parts.map(({ metric }) => history(metric).gap)) };
  const isMedianOnly = isQuantiles && parts.length === 1 && part === parts[0];
  const why = isQuantiles ? quantileNote(tailShare(history, source), source) : "";
  const note = isMedianOnly ? `${why.replace("p99", "p95 and p99")} Only the median is shown.` : why;
  if (ofMembers) {
    const lines = columns.map(({ id, name }, index) => ({
      ...lineOf(history, part, id),
      key: id,
      name,
      tone: memberTone(index),
    }));
    return { ...common, lines, note };
  }
  const lines = parts.map((each) => ({
    ...lineOf(history, each, null),
    key: `${panel.id} ${each.name}`,
    name: each.name,
    tone: each.tone,
  }));
  return { ...common, lines: panel.kind === "stack" ? layersOf(lines) : lines, note };
}

/** For the plot: each layer lies on those before it, and lines are drawn over the layers. */
export function stacked(lines: readonly DrawnLine[]): Line[] {
  const heights = new Map<number, number>();
  const layers = lines
    .filter((line) => line.isLayer)
    .map(({ tone, points }) => {
      const base = points.map(([at]): Point => [at, heights.get(at) ?? 0]);
      const top = points.map(([at, value]): Point => [at, (heights.get(at) ?? 0) + value]);
      for (const [at, height] of top) heights.set(at, height);
      return { tone, base, points: top };
    });
  return [...layers, ...lines.filter((line) => !line.isLayer)];
}
