// Earlier runs. With their numbers they are in the events, also after a restart of the monitor.
import { address, setParameters } from "../../address";
import { Block } from "../../components/block";
import { Link } from "../../components/link";
import { Moment } from "../../components/moment";
import { Sign } from "../../components/sign";
import { useEvents } from "../../data/cluster";
import { MINUTE, useNow, useResource } from "../../data/page";
import type { Resource } from "../../data/resources";
import type { Benchmarks, Event } from "../../data/types";
import { limitOf, type Run, toneOf } from "../../judge/benchmark";
import { parse, since } from "../../text/time";
import { digits, UNKNOWN } from "../../text/units";

export const BENCHMARKS = "/api/v1/performance/benchmark";
export const useBenchmarks = () => useResource<Benchmarks>(BENCHMARKS, { every: 5000, topics: ["event"] });

const runs = new WeakMap<readonly Event[], Run[]>();

/** The same array for the same events. */
export function useEarlierRuns(cluster: string | null): Resource<Run[]> {
  const { data, problem } = useEvents({ cluster, type: "benchmark_ended", limit: 20 });
  return { data: data && runsOf(data.events), problem };
}

function runsOf(events: readonly Event[]): Run[] {
  const known = runs.get(events) ?? events.flatMap((event) => (event.detail ? [event.detail as unknown as Run] : []));
  runs.set(events, known);
  return known;
}

const nameOf = (run: Run, now: number) => `${run.type ?? "mixed"}, ${since(parse(run.started_at) ?? 0, now)}`;

/** Chooses the run that another one is compared with; the address holds the choice. */
export function Against({ run, earlier, chosen }: { run: Run; earlier: readonly Run[]; chosen: string | null }) {
  const now = useNow(MINUTE);
  const others = earlier.filter((each) => each.id !== run.id && each.result && each.type === run.type);
  if (others.length === 0) return null;
  return (
    <select
      aria-label="Compare with"
      value={chosen ?? ""}
      onChange={(event) => setParameters({ against: event.target.value || null }, true)}
    >
      <option value="">Compare with …</option>
      {others.map((each) => (
        <option key={each.id} value={each.id}>
          {nameOf(each, now)}
        </option>
      ))}
    </select>
  );
}

export function EarlierRuns({ cluster, runs }: { cluster: string | null; runs: Resource<Run[]> }) {
  return <Block of={runs}>{(rows) => <RunTable cluster={cluster} rows={rows} />}</Block>;
}

function RunTable({ cluster, rows }: { cluster: string | null; rows: readonly Run[] }) {
  const now = useNow(MINUTE);
  const slowest = Math.max(1, ...rows.map((run) => run.result?.latency.p99_ms ?? 0));
  if (rows.length === 0) return <p className="second">No benchmark results yet.</p>;
  return (
    <table className="runs">
      <thead>
        <tr>
          <th>Started</th>
          {cluster === null && <th>Cluster</th>}
          <th>Type</th>
          <th>Verdict</th>
          <th className="num">Ops/s</th>
          <th className="num">P99, ms</th>
          <th />
        </tr>
      </thead>
      <tbody>
        {rows.map((run) => (
          <tr key={run.started_at}>
            <td>
              <Moment at={run.started_at} now={now} text={since} />
            </td>
            {cluster === null && <td>{run.cluster}</td>}
            <td>{run.type}</td>
            <td>
              <Sign tone={toneOf(run)} />
              <Link href={address(cluster, "benchmark", run.id)} data-row>
                {run.state === "finished"
                  ? limitOf(run)
                    ? "generator limited"
                    : (run.verdict ?? "not compared")
                  : run.state}
              </Link>
            </td>
            <td className="num">{run.result ? digits(run.result.throughput) : UNKNOWN}</td>
            <td className="num">{run.result?.latency.p99_ms == null ? UNKNOWN : digits(run.result.latency.p99_ms)}</td>
            <td className="num">
              <svg className="bars" width={120} height={10} aria-hidden="true">
                <rect className="value" width={(120 * (run.result?.latency.p99_ms ?? 0)) / slowest} height={10} />
              </svg>
            </td>
          </tr>
        ))}
      </tbody>
    </table>
  );
}
