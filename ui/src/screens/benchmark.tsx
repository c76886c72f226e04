// Benchmarks: start one, follow it, and compare it with earlier ones.
import { useMemo, useRef } from "react";
import { useView } from "../address";
import { ActionButton, useAction } from "../components/action";
import { Block, ProblemText } from "../components/block";
import { Moment } from "../components/moment";
import { Sign } from "../components/sign";
import { usePageTitle } from "../components/title";
import { change, query } from "../data/client";
import { MINUTE, resources, useNow, useRefresh, useResource } from "../data/page";
import { useRights } from "../data/rights";
import { onMonitor } from "../data/root";
import {
  baselineOf,
  countsOf,
  FIRST_SETTINGS,
  headlineOf,
  limitOf,
  type Run,
  settingsOf,
  settingsText,
  targetsOf,
  toneOf,
} from "../judge/benchmark";
import { sentence } from "../text/sentence";
import { parse, since } from "../text/time";
import { age, digits, percent, UNKNOWN } from "../text/units";
import { LatencyCurve, Seconds } from "./benchmark/charts";
import { Comparison } from "./benchmark/comparison";
import { Against, BENCHMARKS, EarlierRuns, useBenchmarks, useEarlierRuns } from "./benchmark/earlier";
import { StartButton } from "./benchmark/start";

const NO_RUNS: readonly Run[] = [];

function Running({ run }: { run: Run }) {
  const { may } = useRights();
  const { progress } = run;
  const cancel = useAction(async () => {
    await change("DELETE", `${BENCHMARKS}/${encodeURIComponent(run.id)}`);
    resources.refresh(BENCHMARKS);
  });
  return (
    <section className="section">
      <progress max={1} value={progress?.done ?? 0} aria-label="Progress" />
      <p>
        {progress
          ? `${progress.phase}, ${percent(progress.done, 1)}, ${age(progress.elapsed_seconds)}: ${digits(progress.rate)} per second, P99 ${progress.p99_ms === null ? UNKNOWN : digits(progress.p99_ms)} ms, ${progress.failed} failed`
          : "Preparing."}
      </p>
      {may("operate", run.cluster) && (
        <ActionButton action={cancel} type="button">
          Cancel the benchmark
        </ActionButton>
      )}
      <ProblemText problem={cancel.problem} />
    </section>
  );
}

function Targets({ run }: { run: Run }) {
  const targets = targetsOf(run);
  if (targets.length === 0) return null;
  const met = limitOf(run) || run.result?.failed ? "info" : "ok";
  return (
    <>
      <h2 className={run.comparison ? "section" : undefined}>Targets</h2>
      <ul className="lines">
        {targets.map(({ name, measured, target, outcome, why }) => (
          <li key={name}>
            <div>
              <Sign tone={outcome === "met" ? met : outcome === "missed" ? "warn" : "unknown"} />
              <b>{name}:</b> {measured}
              <p className="second">
                Target: {target}. {sentence(why)}
              </p>
            </div>
            <span>{outcome}</span>
          </li>
        ))}
      </ul>
    </>
  );
}

/** With the run that the user chose, else with those that the monitor compared it with. */
function Compared({ run, against }: { run: Run; against: Run | undefined }) {
  const now = useNow(MINUTE);
  const path = against && query(`${BENCHMARKS}/${encodeURIComponent(run.id)}`, { against: against.id });
  const chosen = useResource<Run>(path ?? null);
  if (!against) return run.comparison && <Comparison comparison={run.comparison} against="previous runs" />;
  const name = `the run from ${since(parse(against.started_at) ?? 0, now)}`;
  return (
    <Block of={chosen}>{({ comparison }) => comparison && <Comparison comparison={comparison} against={name} />}</Block>
  );
}

function RunDetails({ run, cluster }: { run: Run; cluster: string | null }) {
  const now = useNow(MINUTE);
  const runs = useEarlierRuns(run.cluster);
  const earlier = runs.data ?? NO_RUNS;
  const chosen = useView().parameters.get("against");
  const against = earlier.find((each) => each.id === chosen);
  const baseline = useMemo(() => baselineOf(run, earlier).flatMap((each) => each.result ?? []), [run, earlier]);
  const [title, rest] = headlineOf(run);
  const { result } = run;
  const how = [`${run.type ?? "mixed"} on ${run.cluster}`, settingsText(run.settings)].filter(Boolean).join(", ");
  return (
    <>
      <div className="title">
        <div>
          <h1>
            <Sign tone={toneOf(run)} />
            {title} <span>{rest}</span>
          </h1>
          <p>
            {run.scheduled ? "Scheduled run" : "Run"} started at <Moment at={run.started_at} now={now} text={since} />:{" "}
            {how}.{result ? ` ${countsOf(result)}` : ""}
          </p>
          {limitOf(run) && <p>{sentence(limitOf(run))} The cluster may be faster than this result.</p>}
        </div>
        <div className="push">
          <StartButton cluster={run.cluster} text="Run again" settings={settingsOf(run)} />
          {result && <Against run={run} earlier={earlier} chosen={against?.id ?? null} />}
          {result && (
            <a className="button" href={onMonitor(`${BENCHMARKS}/${encodeURIComponent(run.id)}`)}>
              JSON
            </a>
          )}
        </div>
      </div>
      {run.error && <pre>{run.error}</pre>}
      {run.state === "running" && <Running run={run} />}
      <div className="pane">
        <section>
          {result && <LatencyCurve result={result} before={baseline} other={against?.result ?? null} />}
        </section>
        <section>
          <Compared run={run} against={against} />
          <Targets run={run} />
          {result?.notes.map((note) => (
            <p key={note} className="note">
              {sentence(note)}
            </p>
          ))}
          <h2 className="section">Recent runs</h2>
          <EarlierRuns cluster={cluster} runs={runs} />
        </section>
      </div>
      {result && result.seconds.length > 1 && <Seconds result={result} />}
    </>
  );
}

function NoRun({ cluster }: { cluster: string | null }) {
  const earlier = useEarlierRuns(cluster);
  return (
    <>
      <div className="title">
        <div>
          <h1>
            Benchmark <span>{cluster ? cluster : "all clusters"}</span>
          </h1>
          <p>A benchmark measures throughput and latency. It uses its own key prefix and cleans up afterwards.</p>
        </div>
        <div className="push">
          {cluster && <StartButton cluster={cluster} text="Run a benchmark" settings={FIRST_SETTINGS} />}
        </div>
      </div>
      <section className="section">
        <EarlierRuns cluster={cluster} runs={earlier} />
      </section>
    </>
  );
}

/** Without an id: the newest run. */
export function Benchmark({ cluster, id }: { cluster: string | null; id: string | null }) {
  const runs = useBenchmarks();
  const own = runs.data?.benchmarks.filter((run) => cluster === null || run.cluster === cluster) ?? [];
  const newest = [...own].sort((a, b) => b.started_at.localeCompare(a.started_at))[0];
  // The list has only the latest runs.
  const shown = id ?? newest?.id;
  const path = shown ? `${BENCHMARKS}/${encodeURIComponent(shown)}` : null;
  const answer = useResource<Run>(path, { topics: ["event"] });
  useRefresh(answer.data?.state === "running" ? path : null);
  // While a newer run is loading, the last one stays, and with it a form that is open.
  const last = useRef<Run>();
  if (answer.data) last.current = answer.data;
  const run = id === null && !answer.problem ? { ...answer, data: last.current } : answer;
  usePageTitle(`Benchmark${cluster ? ` · ${cluster}` : ""}`);
  if (!shown) return <Block of={runs}>{() => <NoRun cluster={cluster} />}</Block>;
  return <Block of={run}>{(details) => <RunDetails run={details} cluster={cluster} />}</Block>;
}
