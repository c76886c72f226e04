// Benchmarks: whether the cluster is fast enough or has become slower, and how to start another run.
import { useRef, useState } from "react";
import { useView } from "../address";
import { ActionButton, useAction } from "../components/action";
import { Block, ProblemText, Unreadable } from "../components/block";
import { Figures } from "../components/figures";
import { Fold } from "../components/fold";
import { Moment } from "../components/moment";
import { Sign } from "../components/sign";
import { usePageTitle } from "../components/title";
import { change, query } from "../data/client";
import { MINUTE, resources, useNow, useRefresh, useResource } from "../data/page";
import { useRights } from "../data/rights";
import {
  answerOf,
  baselineOf,
  comparableTo,
  comparisonText,
  FIRST_SETTINGS,
  headlineOf,
  limitOf,
  loadText,
  progressOf,
  type Run,
  settingsOf,
  targetText,
} from "../judge/benchmark";
import { sentence } from "../text/sentence";
import { since } from "../text/time";
import { LatencyCurve } from "./benchmark/charts";
import { Comparison } from "./benchmark/comparison";
import { Against, BENCHMARKS, pathOf, Runs, useBenchmarks, useRuns } from "./benchmark/earlier";
import { Method } from "./benchmark/method";
import { StartButton } from "./benchmark/start";

function Cancel({ run }: { run: Run }) {
  const cancel = useAction(async () => {
    await change("DELETE", pathOf(run.id));
    resources.refresh(BENCHMARKS);
  });
  if (!useRights().may("operate", run.cluster)) return null;
  return (
    <>
      <ProblemText problem={cancel.problem} />
      <ActionButton action={cancel} type="button">
        Cancel the benchmark
      </ActionButton>
    </>
  );
}

function Running({ run }: { run: Run }) {
  const { done, text } = progressOf(run.progress);
  return (
    <section className="section">
      <progress max={1} value={done} aria-label="Progress" />
      <p>{text}</p>
    </section>
  );
}

/** With the run that the user chose, else with those that the monitor chose, else with the last one of this load. */
function useComparison(run: Run, runs: readonly Run[]) {
  const chosen = useView().parameters.get("against");
  const choices = run.state === "finished" && run.result ? comparableTo(run, runs) : [];
  const baseline = baselineOf(run, choices);
  const against = choices.find(({ id }) => id === chosen) ?? (run.comparison ? undefined : baseline[0]);
  const { data, problem } = useResource<Run>(against ? query(pathOf(run.id), { against: against.id }) : null);
  const comparison = against ? data?.comparison : run.comparison;
  return { choices, baseline, against, comparison, problem };
}

function RunDetails({ run, cluster }: { run: Run; cluster: string | null }) {
  const now = useNow(MINUTE);
  const [showsMethod, setShowsMethod] = useState(false);
  const runs = useRuns(cluster, run);
  const own = useRuns(run.cluster, run).data ?? [];
  const { choices, baseline, against, comparison, problem } = useComparison(run, own);
  const [title, rest] = headlineOf(run, comparison?.verdict);
  const { result } = run;
  const isFinished = run.state === "finished";
  const isOtherLoad = against && !baselineOf(run, [against]).length;
  return (
    <>
      <div className="title">
        <div>
          <h1>
            <Sign tone={answerOf(run, comparison?.verdict).tone} />
            {title}{" "}
            <span>
              <Figures text={rest} />
            </span>
          </h1>
          {isFinished && (
            <p>
              {limitOf(run) && `${sentence(limitOf(run))} `}
              {targetText(run)}{" "}
              {comparison && comparisonText(comparison, against ? `run ${against.id}` : "earlier runs")}
              {isOtherLoad && " That run had other settings."}
            </p>
          )}
          <p className="note">
            {run.scheduled ? "Scheduled run" : "Run"} {run.id} on {run.cluster} at{" "}
            <Moment at={run.started_at} now={now} text={since} />: {loadText(run)}.
          </p>
        </div>
        <div className="push">
          {run.state === "running" && <Cancel run={run} />}
          <StartButton
            cluster={run.cluster}
            text="Run again"
            settings={settingsOf(run)}
            isBusy={run.state === "running"}
          />
        </div>
      </div>
      {run.error && <pre>{run.error}</pre>}
      {run.state === "running" && <Running run={run} />}
      {result && (
        <div className={choices.length > 0 || comparison ? "pane" : "section"}>
          <section>
            <LatencyCurve result={result} before={against ? [] : baseline} other={against} />
          </section>
          <section>
            <Against choices={choices} chosen={against?.id} hasOwn={run.comparison !== null} />
            <Unreadable problem={problem} name="The comparison" />
            {comparison && <Comparison comparison={comparison} />}
          </section>
        </div>
      )}
      {result && (
        <section className="section">
          <Fold open={showsMethod} onToggle={() => setShowsMethod(!showsMethod)}>
            Details and method
          </Fold>
          {showsMethod && <Method run={run} result={result} />}
        </section>
      )}
      <h2 className="section">Runs</h2>
      <Runs cluster={cluster} runs={runs} shown={run.id} />
    </>
  );
}

function NoRun({ cluster }: { cluster: string | null }) {
  const runs = useRuns(cluster);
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
        <Runs cluster={cluster} runs={runs} />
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
  const path = shown ? pathOf(shown) : null;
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
