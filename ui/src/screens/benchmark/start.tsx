// Starts a benchmark, after a form that says what it does to the cluster.
import { address, go } from "../../address";
import { Question } from "../../components/question";
import { change } from "../../data/client";
import { resources } from "../../data/page";
import { useRights } from "../../data/rights";
import { type Settings, settingsText, WORKLOADS } from "../../judge/benchmark";
import { BENCHMARKS } from "./earlier";

/** Settings that the form has no field for are sent as they are. */
export function StartButton({ cluster, text, settings }: { cluster: string; text: string; settings: Settings }) {
  const { may, why } = useRights();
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
    <Question
      text={text}
      title={`Run a benchmark on ${cluster}`}
      effect="This puts load on the cluster. The benchmark uses its own keys and deletes them afterwards."
      confirm="Start"
      onConfirm={start}
      className="first"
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
        Duration
        <input name="duration" defaultValue={duration} required={duration !== undefined} placeholder="default" />
      </label>
      <label>
        Operations per second{" "}
        <span className="muted">(empty: {others.preset ? "that of the preset" : "unlimited"})</span>
        <input name="rate" inputMode="numeric" defaultValue={rate} />
      </label>
      {Object.keys(others).length > 0 && <p className="note">Other settings: {settingsText(others)}.</p>}
    </Question>
  );
}
