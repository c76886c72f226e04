// Which monitor watches the clusters, and which ones can take over. Nothing if there is only this one.
import { useMonitors } from "../data/cluster";
import { MINUTE, useNow } from "../data/page";
import type { Monitor } from "../data/types";
import type { Tone } from "../judge/member";
import { Age } from "./age";
import { ProblemText } from "./block";
import { Moment } from "./moment";
import { Sign } from "./sign";

const TONES: Record<Monitor["state"], Tone> = { active: "ok", standby: "ok", "not ready": "warn", "no answer": "crit" };
const ORDER: Monitor["state"][] = ["no answer", "not ready", "active", "standby"];

function State({ monitor, now }: { monitor: Monitor; now: number }) {
  switch (monitor.state) {
    case "active":
      return <>active</>;
    case "standby":
      return <>standby, ready to take over</>;
    case "not ready":
      return <>not ready: {monitor.detail ?? "starting"}</>;
    default:
      return (
        <b className="crit">
          No heartbeat since <Moment at={monitor.last_seen} now={now} />.
        </b>
      );
  }
}

export function Monitors() {
  const { data } = useMonitors();
  const now = useNow(MINUTE);
  if (!data || (data.monitors.length < 2 && data.problem === null)) return null;
  const monitors = [...data.monitors].sort((a, b) => ORDER.indexOf(a.state) - ORDER.indexOf(b.state));
  const up = monitors.filter(({ state }) => state !== "no answer").length;
  return (
    <section className="section">
      <h2>
        Monitors <small>{data.problem === null && `${up} of ${monitors.length} are up`}</small>
      </h2>
      <ProblemText problem={data.problem === null ? undefined : new Error(data.problem)} />
      <table className="monitors">
        <thead>
          <tr>
            <th>Monitor</th>
            <th>State</th>
            <th className="num">Last heartbeat</th>
            <th>Version</th>
          </tr>
        </thead>
        <tbody>
          {monitors.map((monitor, index) => (
            <tr key={`${monitor.name} ${index}`} className={monitor.state === "no answer" ? "tint-crit" : undefined}>
              <td>
                <Sign tone={TONES[monitor.state]} /> <b>{monitor.name}</b> {monitor.self && <small>this one</small>}
              </td>
              <td className="wrap">
                <State monitor={monitor} now={now} />
              </td>
              <td className="num">
                <Age since={monitor.last_seen} /> ago
              </td>
              <td>{monitor.version}</td>
            </tr>
          ))}
        </tbody>
      </table>
    </section>
  );
}
