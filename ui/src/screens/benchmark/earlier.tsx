// The list of runs. With their numbers they are in the events, also after a restart of the monitor.
import { address, setParameters } from "../../address";
import { Block } from "../../components/block";
import { Link } from "../../components/link";
import { Moment } from "../../components/moment";
import { Sign } from "../../components/sign";
import { useEvents } from "../../data/cluster";
import { MINUTE, useNow, useResource } from "../../data/page";
import type { Resource } from "../../data/resources";
import type { Benchmarks } from "../../data/types";
import { answerOf, loadText, type Run } from "../../judge/benchmark";
import { parse, since } from "../../text/time";
import { digits, UNKNOWN } from "../../text/units";

export const BENCHMARKS = "/api/v1/performance/benchmark";
export const pathOf = (id: string) => `${BENCHMARKS}/${encodeURIComponent(id)}`;
export const useBenchmarks = () => useResource<Benchmarks>(BENCHMARKS, { every: 5000, topics: ["event"] });

/** The newest first. The event of a run is stored some seconds after its end, so other sources fill that gap. */
export function useRuns(cluster: string | null, shown?: Run): Resource<Run[]> {
  const { data, problem } = useEvents({ cluster, type: "benchmark_ended", limit: 20 });
  const listed = (useBenchmarks().data?.benchmarks ?? [])
    .filter((run) => cluster === null || run.cluster === cluster)
    .map((run): Run => ({ ...run, progress: null, comparison: null, result: null }));
  const stored = data?.events.flatMap((event) => (event.detail ? [event.detail as unknown as Run] : []));
  const runs = new Map([...listed, ...(stored ?? []), ...(shown ? [shown] : [])].map((run) => [run.id, run]));
  return { data: stored && [...runs.values()].sort((a, b) => b.started_at.localeCompare(a.started_at)), problem };
}

interface AgainstProps {
  choices: readonly Run[];
  chosen: string | undefined;
  /** The monitor has compared the run with several earlier ones. */
  hasOwn: boolean;
}

/** Chooses the run that another one is compared with; the address holds the choice. */
export function Against({ choices, chosen, hasOwn }: AgainstProps) {
  const now = useNow(MINUTE);
  if (choices.length === 0) return hasOwn && <h2>Compared with earlier runs</h2>;
  return (
    <label className="against">
      Compare with
      <select value={chosen ?? ""} onChange={(event) => setParameters({ against: event.target.value || null }, true)}>
        {(hasOwn || !chosen) && <option value="">{hasOwn ? "earlier runs with the same load" : "choose a run"}</option>}
        {choices.map((run) => (
          <option key={run.id} value={run.id}>
            run {run.id} at {since(parse(run.started_at) ?? 0, now)}: {loadText(run)}
          </option>
        ))}
      </select>
    </label>
  );
}

interface Props {
  cluster: string | null;
  runs: Resource<Run[]>;
  /** The id of the run above the list. */
  shown?: string;
}

export function Runs({ runs, ...props }: Props) {
  return <Block of={runs}>{(rows) => <RunTable rows={rows} {...props} />}</Block>;
}

function RunTable({ cluster, rows, shown }: Omit<Props, "runs"> & { rows: readonly Run[] }) {
  const now = useNow(MINUTE);
  const p99Of = (run: Run) => run.result?.latency.p99_ms ?? null;
  const slowest = Math.max(1, ...rows.map((run) => p99Of(run) ?? 0));
  if (rows.length === 0) return <p className="second">No benchmark results yet.</p>;
  return (
    <table className="runs">
      <thead>
        <tr>
          <th>Run</th>
          {cluster === null && <th>Cluster</th>}
          <th>Result</th>
          <th>Load</th>
          <th className="num">Operations/s</th>
          <th className="num">P99</th>
          <th className="bar-cell" />
        </tr>
      </thead>
      <tbody>
        {rows.map((run) => {
          const { tone, text } = answerOf(run, run.verdict);
          const p99 = p99Of(run);
          return (
            <tr key={run.id} className={run.id === shown ? "selected" : undefined}>
              <td>
                <Link href={address(cluster, "benchmark", run.id)} data-row>
                  Run {run.id} at <Moment at={run.started_at} now={now} text={since} />
                </Link>
              </td>
              {cluster === null && <td>{run.cluster}</td>}
              <td className="wrap">
                <Sign tone={tone} />
                {text}
              </td>
              <td className="wrap second">{loadText(run)}</td>
              <td className="num" data-before="operations/s:">
                {run.result ? digits(run.result.throughput) : UNKNOWN}
              </td>
              <td className="num" data-before="P99:">
                {p99 === null ? UNKNOWN : `${digits(p99)} ms`}
              </td>
              <td className="bar-cell">
                <svg className="bars" width={160} height={10} aria-hidden="true">
                  <rect className="value" width={(160 * (p99 ?? 0)) / slowest} height={10} />
                </svg>
              </td>
            </tr>
          );
        })}
      </tbody>
    </table>
  );
}
