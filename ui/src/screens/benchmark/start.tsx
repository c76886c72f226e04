// Starts a benchmark, after a form that says what it does to the cluster.
import { address, go } from "../../address";
import { Question } from "../../components/question";
import { Sign } from "../../components/sign";
import { change } from "../../data/client";
import { useStatus } from "../../data/cluster";
import { resources } from "../../data/page";
import { useRights } from "../../data/rights";
import { type Settings, settingsText, WORKLOADS } from "../../judge/benchmark";
import { sentence } from "../../text/sentence";
import { BENCHMARKS, useBenchmarks } from "./earlier";

interface Props {
  cluster: string;
  text: string;
  /** Those that the form has no field for are sent as they are. */
  settings: Settings;
  /** The page shows a run in progress. */
  isBusy?: boolean;
}

/** Why the benchmark would refuse to start; undefined: it is not known to. */
function useObjection(cluster: string): string | undefined {
  const status = useStatus(cluster).data;
  const running = useBenchmarks().data?.benchmarks.find(({ state }) => state === "running");
  if (running) return `Run ${running.id} is in progress.`;
  if (!status || status.healthy) return undefined;
  const problem = status.verdicts.find(({ severity }) => severity !== "info");
  return sentence(["A benchmark needs a healthy cluster", problem?.summary].filter(Boolean).join(": "));
}

export function StartButton({ cluster, text, settings, isBusy = false }: Props) {
  const { may, why } = useRights();
  const objection = useObjection(cluster);
  if (!may("operate", cluster)) {
    return (
      <button type="button" disabled title={why("operate")}>
        {text}
      </button>
    );
  }
  const { type = "", clients, duration, rate, ...others } = settings;
  const start = async (form: FormData) => {
    const fields = Object.fromEntries([...form].filter(([, value]) => value !== ""));
    // The monitor would take that for no duration, and run its default number of operations.
    if (!others.ops && /^[0.]+[a-z]*$/.test(String(fields.duration).trim()))
      throw new Error("The duration must be longer than 0 s.");
    const run = await change<{ id: string }>("POST", BENCHMARKS, { ...others, ...fields, cluster });
    resources.refresh(BENCHMARKS);
    go(address(cluster, "benchmark", run.id));
  };
  return (
    <>
      {objection && !isBusy && (
        <p className="objection">
          <Sign tone="info" />
          {objection}
        </p>
      )}
      <Question
        text={text}
        title={`Run a benchmark on ${cluster}`}
        effect="This puts load on the cluster. The benchmark uses its own keys and deletes them afterwards."
        confirm="Start"
        onConfirm={start}
        className="first"
        obsolete={isBusy ? "A benchmark is running." : objection}
      >
        <label>
          Workload
          <select name="type" defaultValue={type}>
            {[...new Set([...WORKLOADS, type])].map((each) => (
              <option key={each} value={each}>
                {each || "default"}
              </option>
            ))}
          </select>
        </label>
        <label>
          Clients
          <input name="clients" inputMode="numeric" defaultValue={clients} placeholder="default" />
        </label>
        <label>
          Duration <span className="muted">(over 20 s to compare runs)</span>
          <input name="duration" defaultValue={duration} required={duration !== undefined} placeholder="default" />
        </label>
        <label>
          Operations per second{" "}
          <span className="muted">(empty: {others.preset ? "that of the preset" : "unlimited"})</span>
          <input name="rate" inputMode="numeric" defaultValue={rate} />
        </label>
        {Object.keys(others).length > 0 && <p className="note">Other settings: {settingsText(others)}.</p>}
      </Question>
    </>
  );
}
