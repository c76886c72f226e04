// What is behind the answer of a benchmark: its settings, counts and targets, and each second.
import { manualAddress } from "../../address";
import { Link } from "../../components/link";
import { onMonitor } from "../../data/root";
import { countsOf, type Result, type Run, settingsText, targetsOf } from "../../judge/benchmark";
import { sentence } from "../../text/sentence";
import { Seconds } from "./charts";
import { pathOf } from "./earlier";

export function Method({ run, result }: { run: Run; result: Result }) {
  return (
    <>
      <ul className="method">
        <li>Settings: {settingsText(run.settings) || "the defaults"}.</li>
        <li>{countsOf(result)}</li>
        {targetsOf(run).map(({ name, measured, target, outcome, why }) => (
          <li key={name}>
            Target for {name}: {target}, {outcome} with {measured}. {sentence(why)}
          </li>
        ))}
        {result.notes.map((note) => (
          <li key={note}>{sentence(note)}</li>
        ))}
        <li>
          A change counts if it is larger than the noise of the runs and than 5 %. One pair of runs does not show the
          noise between runs, so repeat a run before you rely on a change.
        </li>
      </ul>
      <p>
        <Link href={manualAddress("reference/benchmark.md")}>How the benchmark measures</Link> ·{" "}
        <a href={onMonitor(pathOf(run.id))}>The result as JSON</a>
      </p>
      {result.seconds.length > 1 && <Seconds result={result} />}
    </>
  );
}
