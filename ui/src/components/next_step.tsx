// What to do next: the command, where to run it, and what follows.
import { useContext } from "react";
import { runbookAddress } from "../address";
import type { Advice, Verdict } from "../data/types";
import { AcceptLoss } from "./accept_loss";
import { Command } from "./command";
import { Link } from "./link";
import { Prose } from "./prose";
import { ShownCluster } from "./shown_cluster";

interface Props {
  advice: Advice | null | undefined;
  finding: Pick<Verdict, "check" | "member_id_hex"> | undefined;
  title?: string;
}

export function NextStep({ advice, finding, title = "Next step" }: Props) {
  const cluster = useContext(ShownCluster);
  const runbook = finding && runbookAddress(finding.check, { cluster, member: finding.member_id_hex });
  const loss = / incident accept-loss (\w+)/.exec(advice?.then_command ?? "")?.[1];
  // The active monitor of a fleet may be a release without `where`.
  const where = advice?.where ?? (advice?.host && `Run on ${advice.host}`);
  const changes = advice?.touches && !advice.touches.startsWith("nothing") ? ` (changes ${advice.touches})` : "";
  if (!advice?.text && !advice?.command) {
    return (
      <div>
        <h2>{title}</h2>
        {runbook ? (
          <p className="second">
            See the <Link href={runbook}>runbook</Link> for what to check and what to do.
          </p>
        ) : (
          <p className="second">No next step is known.</p>
        )}
      </div>
    );
  }
  return (
    <div>
      <h2>{title}</h2>
      <p className="second">
        <Prose text={advice.text} />
      </p>
      {advice.command && (
        <>
          {(where || changes) && (
            <p className="second">
              {where || "Run"}
              {changes}:
            </p>
          )}
          <Command text={advice.command} />
        </>
      )}
      {advice.then && (
        <p className="second">
          <Prose text={advice.then} />
        </p>
      )}
      {advice.then_command && <Command text={advice.then_command} />}
      {loss && <AcceptLoss key={loss} id={loss} />}
      {runbook && (
        <p>
          <Link href={runbook}>Open the runbook</Link>
        </p>
      )}
    </div>
  );
}
