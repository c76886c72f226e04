// A repair that waits for an approval or runs: why, its steps with the quorum during each, and the decision.
import { change } from "../data/client";
import { useMembers, useRepairs, useStatus } from "../data/cluster";
import { resources } from "../data/page";
import { useRights } from "../data/rights";
import type { ClusterRepairs, Repair } from "../data/types";
import { decisionOf, type PlannedStep, stepsOf, titleOf, toneOfRepair, waitsForPause } from "../judge/repair";
import { Pauses } from "./pauses";
import { Prose } from "./prose";
import { Question } from "./question";
import { QuorumBar } from "./quorum_bar";
import { ReadOnly } from "./read_only";
import { Sign } from "./sign";

const TONES = { done: "ok", running: "info", failed: "crit" } as const;
const WORDS: Record<PlannedStep["state"], string> = { done: "done", running: "running", failed: "failed", next: "" };

function Step({ step, place, voters }: { step: PlannedStep; place: number; voters: number | null }) {
  const { text, state, note, up } = step;
  const needed = Math.floor((voters ?? 0) / 2) + 1;
  return (
    <li>
      {state === "next" ? <span className="place">{place}</span> : <Sign tone={TONES[state]} />}
      <span>{text}</span>
      <span className="second">{[WORDS[state], note].filter(Boolean).join(", ")}</span>
      {up !== null && voters !== null && (
        <span className={`during ${up > needed ? "well" : "risk"}`}>
          <QuorumBar quorum={{ voters, up }} />
          {up} of {voters} up during this step, {needed} needed
        </span>
      )}
    </li>
  );
}

export function RepairSteps({ repair, next = [] }: { repair: Repair; next?: readonly string[] }) {
  const status = useStatus(repair.cluster).data;
  const members = useMembers(repair.cluster).data?.members ?? [];
  const steps = stepsOf(repair, next, status, members);
  if (steps.length === 0) return null;
  return (
    <ol className="steps">
      {steps.map((step, index) => (
        <Step key={`${index} ${step.text}`} step={step} place={index + 1} voters={status?.voters ?? null} />
      ))}
    </ol>
  );
}

interface DecisionProps {
  repair: Repair;
  decision: "approve" | "reject";
  /** What follows, in the dialog. */
  effect: string;
  children: string;
}

function Decision({ repair, decision, effect, children }: DecisionProps) {
  const send = async (form: FormData) => {
    const reason = String(form.get("reason") ?? "");
    const path = `/api/v1/repairs/${encodeURIComponent(repair.id)}/${decision}`;
    try {
      await change("POST", path, reason ? { reason } : undefined);
    } finally {
      resources.refresh("/api/v1/repairs");
    }
  };
  const isApproval = decision === "approve";
  return (
    <Question
      text={children}
      title={`${children}: ${titleOf(repair)} on ${repair.cluster}`}
      effect={effect}
      confirm={isApproval ? "Start the repair" : children}
      onConfirm={send}
      className={isApproval ? "first" : undefined}
    >
      <label>
        Reason
        <input name="reason" placeholder="optional, for the record" />
      </label>
    </Question>
  );
}

export function OpenRepair({ repair, plan }: { repair: Repair; plan: ClusterRepairs | undefined }) {
  const { may } = useRights();
  const isProposed = repair.state === "proposed";
  const isOnlyShown = isProposed && plan?.mode === "observe";
  const state = isOnlyShown ? "is recommended." : isProposed ? "is waiting for your approval." : "is in progress.";
  return (
    <section className="repair" aria-label="Repair">
      <div>
        <h2>
          <Sign tone={toneOfRepair(repair)} />
          {titleOf(repair)} {state}
        </h2>
        <p className="second">
          <Prose text={repair.reason} /> {decisionOf(repair)}
        </p>
        {plan?.waiting_for && !isProposed && (
          <p className="second">
            Waiting: <Prose text={plan.waiting_for} />.
          </p>
        )}
        {isOnlyShown ? (
          <p className="second">Repairs are in observe mode, so the monitor will not run it.</p>
        ) : may("operate", repair.cluster) ? (
          <p className="actions">
            {isProposed && (
              <Decision
                repair={repair}
                decision="approve"
                effect="The repair starts immediately and stops if a step fails. Before each step, the monitor checks that it is safe."
              >
                Approve
              </Decision>
            )}
            <Decision
              repair={repair}
              decision="reject"
              effect={
                isProposed
                  ? "No repairs will be proposed for this cluster for a day, or for an hour if its database is full. You can resume them earlier on the Repairs page."
                  : "The current step finishes, and the remaining steps are skipped."
              }
            >
              {isProposed ? "Reject" : "Stop"}
            </Decision>
          </p>
        ) : (
          <ReadOnly action="operate" cluster={repair.cluster} />
        )}
      </div>
      <RepairSteps repair={repair} next={plan?.next_steps} />
    </section>
  );
}

export const isOpen = ({ state }: Repair) => state === "proposed" || state === "running";

/** The repair of a cluster that is proposed or runs, or the pause that keeps the repair of an outage from starting. */
export function CurrentRepair({ cluster }: { cluster: string }) {
  const answer = useRepairs().data;
  const hasOutage = useStatus(cluster).data?.headline.tone === "critical";
  const repair = answer?.repairs.find((each) => each.cluster === cluster && isOpen(each));
  const plan = answer?.clusters.find((each) => each.cluster === cluster);
  if (repair) return <OpenRepair repair={repair} plan={plan} />;
  if (!plan || !waitsForPause(plan)) return null;
  const pauses = plan.pauses.filter(({ kind }) => kind === "recover_space");
  return hasOutage && pauses.length > 0 ? <Pauses plan={{ ...plan, pauses }} /> : null;
}
