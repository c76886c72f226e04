// Repairs of a cluster: the one that waits or runs, and those that have ended.
import { Block } from "../components/block";
import { Moment } from "../components/moment";
import { MoveLeader } from "../components/move_leader";
import { OutageNote } from "../components/outage_note";
import { Pauses } from "../components/pauses";
import { Prose } from "../components/prose";
import { isOpen, OpenRepair, RepairSteps } from "../components/repair";
import { Sign } from "../components/sign";
import { usePageTitle } from "../components/title";
import { useRepairs, useStatus } from "../data/cluster";
import { MINUTE, useNow } from "../data/page";
import type { ClusterRepairs, Repair } from "../data/types";
import { decisionOf, isCoolDown, repairsTitle, resultOf, titleOf, toneOfRepair, waitsForPause } from "../judge/repair";
import { count } from "../text/units";

const MODES: Record<ClusterRepairs["mode"], string> = {
  off: "To turn them on, set `remediation.mode: approve` for this cluster in the configuration. Each repair then waits for your approval.",
  observe: "Mode `observe`: the monitor shows what it would repair, but changes nothing.",
  approve: "Mode `approve`: the monitor proposes repairs here and in notifications, and runs them once you approve.",
  auto: "Mode `auto`: the monitor starts repairs automatically, and checks the cluster before each step.",
};

function Ended({ repair, now }: { repair: Repair; now: number }) {
  return (
    <tr>
      <td>
        <Moment at={repair.ended_at ?? repair.created_at} now={now} />
      </td>
      <td>
        <Sign tone={toneOfRepair(repair)} />
        {titleOf(repair)}
      </td>
      <td>{repair.state}</td>
      <td className="wrap">
        <Prose text={resultOf(repair)} /> {decisionOf(repair)}
        <details>
          <summary data-row>Reason{repair.steps.length > 0 && ` and ${count(repair.steps.length, "step")}`}</summary>
          <p className="second">
            Reason at the time: <Prose text={repair.reason} />
          </p>
          <RepairSteps repair={repair} />
        </details>
      </td>
    </tr>
  );
}

export function RepairsScreen({ cluster }: { cluster: string }) {
  const now = useNow(MINUTE);
  const isFull = useStatus(cluster).data?.verdicts.some(({ check }) => check === "AlarmNospace") ?? false;
  usePageTitle(`Repairs · ${cluster}`);
  return (
    <Block of={useRepairs()}>
      {(answer) => {
        const plan = answer.clusters.find((each) => each.cluster === cluster);
        const own = answer.repairs.filter((each) => each.cluster === cluster);
        const ended = own.filter((each) => !isOpen(each));
        const mode = plan?.mode ?? "off";
        const hasPause = Boolean(plan?.pauses?.length);
        const isWaiting = Boolean(plan?.waiting_for);
        return (
          <>
            <div className="title">
              <div>
                <h1>{repairsTitle(mode, own, { hasPause, isWaiting, isFull })}</h1>
                {plan?.waiting_for && !waitsForPause(plan) && !own.some(isOpen) && (
                  <p>
                    The repair is waiting: <Prose text={plan.waiting_for} />.
                  </p>
                )}
                <p>
                  <Prose text={MODES[mode]} />
                </p>
                {plan?.repaired_by && (
                  <p>The monitor {plan.repaired_by} runs this cluster’s repairs. Your decisions are forwarded to it.</p>
                )}
              </div>
              <MoveLeader cluster={cluster} />
            </div>
            {!own.some(isOpen) && <OutageNote cluster={cluster} />}
            {own.filter(isOpen).map((repair) => (
              <OpenRepair key={repair.id} repair={repair} plan={plan} />
            ))}
            {plan && hasPause && <Pauses plan={plan} isRoutine={isCoolDown(own) && !waitsForPause(plan)} />}
            {ended.length === 0 && <p className="section">No past repairs.</p>}
            {ended.length > 0 && (
              <table className="section top repairs">
                <thead>
                  <tr>
                    <th>Ended</th>
                    <th>Repair</th>
                    <th>State</th>
                    <th>Result</th>
                  </tr>
                </thead>
                <tbody>
                  {ended.map((repair) => (
                    <Ended key={repair.id} repair={repair} now={now} />
                  ))}
                </tbody>
              </table>
            )}
          </>
        );
      }}
    </Block>
  );
}
