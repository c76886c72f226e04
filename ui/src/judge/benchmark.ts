// The result of a benchmark: `bench -w json` and `bench compare -w json`.
import type { Point } from "../charts/scale";
import type { BenchmarkSummary } from "../data/types";
import { count, digits, list } from "../text/units";
import type { Tone } from "./member";

export interface Latency {
  p50_ms: number | null;
  p99_ms: number | null;
}

export interface Result {
  type: string;
  duration_seconds: number;
  successful: number;
  failed: number;
  throughput: number;
  latency: Latency;
  operations: { name: string; counted: boolean; histogram_ms: [number, number][] }[];
  seconds: { at: number; length: number; successful: number; p99_ms: number | null }[];
  targets: { name: string; target: string; measured: string; outcome: string; why?: string; enforced?: boolean }[];
  notes: string[];
  /** Of the program that created the load; missing in old results. */
  client?: { dropped?: number /** Why it was the bottleneck; empty: it was not. */; limited?: string };
}

export interface Progress {
  phase: string;
  done: number;
  elapsed_seconds: number;
  successful: number;
  failed: number;
  rate: number;
  p99_ms: number | null;
}

export interface ComparedValue {
  name: string;
  unit: string;
  before: number;
  after: number;
  low: number | null;
  high: number | null;
  verdict: string;
}

export interface Comparison {
  before: string[];
  values: ComparedValue[];
  verdict: string;
  remarks: string[];
}

export type Run = BenchmarkSummary & {
  progress: Progress | null;
  comparison: Comparison | null;
  result: Result | null;
};

/** As the API takes them, with the workload as `type`. */
export type Settings = Record<string, string>;

/** Those of `etcd-monitor bench` that the form offers. */
export const WORKLOADS = ["write", "read", "mixed", "txn", "watch-latency", "lease-grant"];

/** The keys are prepared and deleted at the rate of the run, so the default of 10,000 would add 100 s. */
export const FIRST_SETTINGS: Settings = {
  type: "write",
  clients: "10",
  duration: "30s",
  rate: "200",
  key_space: "1000",
};

// Scheduled runs and those of earlier releases have them, but a request to the API cannot.
const NOT_REPEATED = ["prefix", "clear_prefix", "compact", "force"];

/** What starts the same benchmark again. */
export const settingsOf = ({ type, settings }: Pick<Run, "type" | "settings">): Settings => ({
  ...(type ? { type } : {}),
  ...Object.fromEntries(Object.entries(settings).filter(([name]) => !NOT_REPEATED.includes(name))),
});

/** "rate 200, key space 1000" */
export const settingsText = (settings: Settings) =>
  Object.entries(settings)
    .filter(([name]) => !name.endsWith("prefix"))
    .map(([name, value]) => `${name.replaceAll("_", " ")} ${value}`)
    .join(", ");

/** Why the result describes the load generator and not the cluster; empty: it does not. */
export const limitOf = ({ result }: Run): string => result?.client?.limited ?? "";

const COMPARED: Record<string, string> = {
  better: "Better than previous runs.",
  "no difference": "No change from previous runs.",
  "cannot say": "The comparison with previous runs is inconclusive.",
};

const VERDICTS: Record<string, Tone> = { better: "ok", "no difference": "ok", worse: "warn", "cannot say": "unknown" };

export function toneOf(run: Run): Tone {
  if (run.state === "failed" || run.state === "aborted" || limitOf(run) || run.result?.failed) return "warn";
  if (run.state === "running") return "info";
  return VERDICTS[run.verdict ?? ""] ?? "info";
}

/** "Writes are slower than before." and what supports it. */
export function headlineOf(run: Run): [string, string] {
  if (run.state === "running") return ["A benchmark is running.", run.progress?.phase ?? ""];
  if (run.state !== "finished") return [`The benchmark ${run.state === "failed" ? "failed" : `was ${run.state}`}.`, ""];
  const worse = run.comparison?.values.find((value) => value.verdict === "worse");
  if (worse) {
    const change = `${worse.name} went from ${digits(worse.before)} to ${digits(worse.after)} ${worse.unit}.`;
    return [
      worse.name === "throughput" ? "Throughput is lower than before." : "Latency is higher than before.",
      change,
    ];
  }
  if (!run.result) return ["Finished.", "See Events for the result."];
  const { throughput, latency, failed } = run.result;
  const isAmongTargets = run.result.targets.some(({ name }) => name === "P99");
  const p99 = latency.p99_ms === null || isAmongTargets ? "" : ` P99 is ${digits(latency.p99_ms)} ms.`;
  const rest = limitOf(run)
    ? "The load generator was the bottleneck, not the cluster."
    : `${COMPARED[run.comparison?.verdict ?? ""] ?? ""}${p99}`;
  const failures = failed > 0 ? `${count(failed, "operation")} failed. ` : "";
  return [`${digits(throughput)} operations per second.`, failures + rest];
}

/** All operations: those that were dropped are neither successful nor failed. */
export function countsOf({ successful, failed, client }: Result): string {
  const dropped = client?.dropped ?? 0;
  const total = successful + failed + dropped;
  const parts = [`${successful} succeeded`, `${failed} failed`, ...(dropped > 0 ? [`${dropped} were dropped`] : [])];
  return `Of ${total} operations, ${list(parts)}.`;
}

/** At a fixed rate, the throughput is the user's choice. A target for it is shown only if the user set one that applies. */
export function targetsOf({ result, settings }: Run): Result["targets"] {
  const isFixedRate = Number(settings.rate) > 0;
  return (result?.targets ?? []).filter(
    ({ name, enforced, outcome }) => !isFixedRate || name === "P99" || (enforced && outcome !== "not judged"),
  );
}

export const PERCENTILES = [0.5, 0.9, 0.99, 0.999, 0.9999];
const DECADES = 4;

/** The slow tail has as much room as the rest: 0 is the fastest, 1 the 99.99th percentile. */
export const placeOf = (percentile: number) => Math.min(1, Math.log10(1 / (1 - percentile)) / DECADES);

/** Latency in milliseconds by place, of all operations that count. */
export function latencyCurve({ operations }: Result): Point[] {
  const rows = operations.filter((each) => each.counted).flatMap((each) => each.histogram_ms);
  const total = rows.reduce((sum, [, number]) => sum + number, 0);
  let before = 0;
  const points = rows
    .sort(([a], [b]) => a - b)
    .map(([ms, number]): Point => {
      before += number;
      // The last operation would be at infinity.
      return [placeOf((before - 0.5) / total), ms];
    });
  const end = points.findIndex(([place]) => place === 1);
  return end < 0 ? points : points.slice(0, end + 1);
}

const MAX_BASELINE = 5;
const loadOf = ({ cluster, type, settings }: Run) =>
  JSON.stringify([
    cluster,
    type,
    Object.entries(settings)
      .filter(([name]) => name !== "duration")
      .sort(),
  ]);

/** The last runs before this one that had the same load, the newest first. */
export function baselineOf(run: Run, runs: readonly Run[]): Run[] {
  const load = loadOf(run);
  return runs
    .filter((each) => each.result && each.started_at < run.started_at && loadOf(each) === load)
    .sort((a, b) => b.started_at.localeCompare(a.started_at))
    .slice(0, MAX_BASELINE);
}

function latencyAt(curve: readonly Point[], place: number): number | undefined {
  const next = curve.findIndex(([each]) => each >= place);
  const [from, to] = [curve[Math.max(0, next - 1)], curve[next]];
  if (!from || !to) return undefined;
  const part = to[0] > from[0] ? (place - from[0]) / (to[0] - from[0]) : 1;
  return from[1] + Math.max(0, part) * (to[1] - from[1]);
}

export interface BandPoint {
  place: number;
  low: number;
  high: number;
}
const BAND_STEPS = 80;

/** The lowest and the highest latency of several runs at each percentile that all of them reach. */
export function bandOf(results: readonly Result[]): BandPoint[] {
  const curves = results.map(latencyCurve);
  const band: BandPoint[] = [];
  for (let step = 0; step <= BAND_STEPS; step += 1) {
    const place = step / BAND_STEPS;
    const values = curves.flatMap((curve) => latencyAt(curve, place) ?? []);
    if (values.length === 0 || values.length < curves.length) continue;
    band.push({ place, low: Math.min(...values), high: Math.max(...values) });
  }
  return band;
}
