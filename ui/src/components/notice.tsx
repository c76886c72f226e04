// The black band of a page that is out of date.
import { serverClock } from "../data/clock";
import { useConnection, useNow } from "../data/page";
import { Interruption, tryAgain, useAllAlerts } from "../data/stream";
import { sentence } from "../text/sentence";
import { clock } from "../text/time";
import { age } from "../text/units";
import { TryAgain } from "./block";
import { Sign } from "./sign";

const FAULTS = {
  silent: "No connection to etcd-monitor",
  error: "etcd-monitor has been returning errors",
  late: "etcd-monitor has been responding slowly",
};

/** The headline is up to date, and other parts of the page are missing or old. */
function Partial({ problem }: { problem: Error }) {
  const now = useNow();
  if (problem instanceof Interruption) {
    const { at } = problem;
    return (
      <div className="notice" role="status">
        <Sign tone="unknown" />
        <b>Live alert updates have stopped.</b>
        <span>
          {sentence(problem.message)} Alerts were last updated at {clock(at)}, {age((now - at) / 1000)} ago.
        </span>
        <TryAgain />
      </div>
    );
  }
  return (
    <div className="notice" role="status">
      <Sign tone="unknown" />
      <b>Part of this page could not be loaded.</b>
      <span>{sentence(problem.message)} Some values are missing or stale.</span>
      <TryAgain />
    </div>
  );
}

export function Notice() {
  const { live, age: old, next, fault, reason, problem } = useConnection();
  const alerts = useAllAlerts();
  if (live) {
    const partial = problem ?? alerts.problem;
    return partial ? <Partial problem={partial} /> : null;
  }
  return (
    <div className="notice" role="alert">
      <Sign tone="unknown" />
      <b>
        {FAULTS[fault]}
        {old === undefined ? "." : ` for ${age(old / 1000)}.`}
      </b>
      <span>
        {reason ? `${reason}. ` : ""}
        {old === undefined
          ? "This page has no data yet."
          : `Showing data from ${clock(serverClock.now() - old)}. The current state of etcd is unknown.`}
      </span>
      <button type="button" onClick={tryAgain}>
        Retry now {next > 0 && <span className="muted">next in {age(next / 1000)}</span>}
      </button>
    </div>
  );
}
