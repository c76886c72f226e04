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
  values: ComparedValue[];
  verdict: string;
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

/** Targets that the user did not set are only a rule of thumb, except that of the latency. */
const decisiveTargets = (run: Run) => targetsOf(run).filter(({ name, enforced }) => enforced || name === "P99");

export interface Answer {
  tone: Tone;
  /** Without a full stop, for the title and for the list of runs. */
  text: string;
}

const STATES = { running: "Running", cancelled: "Cancelled", aborted: "Aborted", failed: "Failed" };

/** Whether the cluster is fast enough, or has become slower. `verdict`: of the comparison. */
export function answerOf(run: Run, verdict: string | null | undefined): Answer {
  const { state, result } = run;
  if (state !== "finished")
    return { tone: state === "failed" || state === "aborted" ? "warn" : "info", text: STATES[state] };
  if (result?.failed) return { tone: "warn", text: `${count(result.failed, "operation")} failed` };
  if (limitOf(run)) return { tone: "warn", text: "The load generator was the bottleneck" };
  if (verdict === "worse") return { tone: "warn", text: "Slower than before" };
  const outcomes = decisiveTargets(run).map(({ outcome }) => outcome);
  if (outcomes.includes("missed")) return { tone: "warn", text: "Too slow" };
  if (verdict === "better") return { tone: "ok", text: "Faster than before" };
  const isMet = outcomes.length > 0 && outcomes.every((outcome) => outcome === "met");
  return isMet ? { tone: "ok", text: "Fast enough" } : { tone: "info", text: "Finished" };
}

/** "Slower than before." and what was measured. */
export function headlineOf(run: Run, verdict: string | null | undefined): [string, string] {
  const { state, result } = run;
  if (state === "running") return ["A benchmark is running.", ""];
  if (state !== "finished") return [`The benchmark ${state === "failed" ? "failed" : `was ${state}`}.`, ""];
  const title = `${answerOf(run, verdict).text}.`;
  if (!result) return [title, "See Events for the result."];
  const rate = `${digits(result.throughput)} operations per second.`;
  return [title, result.latency.p99_ms === null ? rate : `P99 is ${digits(result.latency.p99_ms)} ms at ${rate}`];
}

/** "The target for P99 (< 100ms) was met." */
export function targetText(run: Run): string {
  const dropped = run.result?.client?.dropped;
  const texts = decisiveTargets(run).map(
    ({ name, target, outcome }) => `The target for ${name} (${target}) was ${outcome}.`,
  );
  return [...texts, ...(dropped ? [`${count(dropped, "operation was", "operations were")} dropped.`] : [])].join(" ");
}

/** `before`: "run 3" or "earlier runs". */
export function comparisonText({ values, verdict }: Comparison, before: string): string {
  const changed = values.find((value) => value.verdict === verdict && ["worse", "better"].includes(verdict));
  if (changed) {
    const { name, before: was, after, unit } = changed;
    return `Compared with ${before}, ${name} went from ${digits(was)} to ${digits(after)} ${unit}.`;
  }
  if (verdict === "no difference") return `There is no significant change from ${before}.`;
  const isShort = values.some(({ low }) => low === null);
  return `The comparison with ${before} is ${verdict === "cannot say" ? "inconclusive" : verdict}${isShort ? ": it needs runs of over 20 s" : ""}.`;
}

/** "write, 200/s, 10 clients, 30s": what tells runs apart. */
export function loadText({ type, settings }: Pick<Run, "type" | "settings">): string {
  const { rate, clients, duration, ops, preset } = settings;
  const pace = Number(rate) > 0 ? `${rate}/s` : !preset && "unlimited rate";
  const parts = [
    type,
    preset && `preset ${preset}`,
    pace,
    clients && `${clients} clients`,
    duration,
    ops && `${ops} operations`,
  ];
  return parts.filter(Boolean).join(", ");
}

const BEFORE_MEASURING: Record<string, string> = { preparing: "Writing its keys.", "warming up": "Warming up." };

/** Each phase counts from 0, so the bar is that of the measurement. */
export function progressOf(progress: Progress | null): { done: number; text: string } {
  if (progress?.phase === "cleaning up") return { done: 1, text: "Measured. Deleting its keys." };
  if (progress?.phase !== "measuring")
    return { done: 0, text: BEFORE_MEASURING[progress?.phase ?? ""] ?? "Preparing." };
  const { done, rate, p99_ms: p99, failed } = progress;
  const parts = [
    `${digits(rate)} operations per second`,
    p99 !== null && `P99 ${digits(p99)} ms`,
    failed > 0 && `${failed} failed`,
  ];
  return { done, text: `Measuring, ${Math.floor(100 * done)} % done: ${parts.filter(Boolean).join(", ")}.` };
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

const isPaced = ({ settings }: Run) => Number(settings.rate) > 0 || "preset" in settings;

/** The complete runs before this one that the monitor can compare it with. */
export const comparableTo = (run: Run, runs: readonly Run[]): Run[] =>
  runs.filter(
    (each) =>
      each.state === "finished" &&
      each.result &&
      each.started_at < run.started_at &&
      each.type === run.type &&
      isPaced(each) === isPaced(run),
  );

/** The last runs before this one that had the same load, the newest first. */
export function baselineOf(run: Run, runs: readonly Run[]): Run[] {
  const load = loadOf(run);
  return comparableTo(run, runs)
    .filter((each) => loadOf(each) === load)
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
