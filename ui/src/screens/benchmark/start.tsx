// Starts a benchmark, after a form that says what it does to the cluster.
import { type FormEvent, useRef, useState } from "react";
import { address, go } from "../../address";
import { ProblemText } from "../../components/block";
import { change, Problem } from "../../data/client";
import { resources } from "../../data/page";
import { useRights } from "../../data/rights";
import { BENCHMARKS } from "./earlier";

const TYPES = ["write", "read", "mixed", "txn", "watch", "lease"];

export function StartButton({
  cluster,
  text,
  settings,
}: {
  cluster: string;
  text: string;
  settings: Record<string, string>;
}) {
  const dialog = useRef<HTMLDialogElement>(null);
  const [problem, setProblem] = useState<Error>();
  const { may, why } = useRights();
  if (!may("operate", cluster)) {
    return (
      <button type="button" disabled title={why("operate")}>
        {text}
      </button>
    );
  }
  const start = async (event: FormEvent<HTMLFormElement>) => {
    event.preventDefault();
    const fields = [...new FormData(event.currentTarget)].filter(([, value]) => value !== "");
    try {
      const run = await change<{ id: string }>("POST", BENCHMARKS, { ...Object.fromEntries(fields), cluster });
      resources.refresh(BENCHMARKS);
      dialog.current?.close();
      go(address(cluster, "benchmark", run.id));
    } catch (error) {
      setProblem(error as Error);
    }
  };
  const errors = problem instanceof Problem ? problem.errors : [];
  return (
    <>
      <button type="button" className="first" onClick={() => dialog.current?.showModal()}>
        {text}
      </button>
      <dialog ref={dialog} aria-label="Run a benchmark">
        <form onSubmit={start}>
          <h2>Run a benchmark on {cluster}</h2>
          <p className="second">
            This puts load on the cluster. The benchmark uses its own keys and deletes them afterwards.
          </p>
          <label>
            Workload
            <select name="type" defaultValue={settings.type ?? "write"}>
              {TYPES.map((type) => (
                <option key={type}>{type}</option>
              ))}
            </select>
          </label>
          <label>
            Clients
            <input name="clients" inputMode="numeric" defaultValue={settings.clients ?? "10"} required />
          </label>
          <label>
            Duration
            <input name="duration" defaultValue={settings.duration ?? "30s"} required />
          </label>
          <label>
            Operations per second <span className="muted">(empty: unlimited)</span>
            <input name="rate" inputMode="numeric" defaultValue={settings.rate ?? "200"} />
          </label>
          <ProblemText problem={problem} />
          {errors.map((error) => (
            <p key={error} className="problem">
              {error}
            </p>
          ))}
          <p className="actions">
            <button type="submit" className="first">
              Start
            </button>
            <button type="button" className="plain" onClick={() => dialog.current?.close()}>
              Cancel
            </button>
          </p>
        </form>
      </dialog>
    </>
  );
}
