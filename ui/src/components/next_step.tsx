// What to do next: the command with its host, and what it changes.
import { useContext } from "react";
import { runbookAddress } from "../address";
import type { Advice, Verdict } from "../data/types";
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
          {advice.host && <p className="second">Run on {advice.host}:</p>}
          <Command text={advice.command} />
        </>
      )}
      <p className="second">
        {advice.touches === "nothing" && "Read-only. "}
        {advice.touches && advice.touches !== "nothing" && (
          <>
            <b>Changes:</b> {advice.touches}.{" "}
          </>
        )}
        {runbook && <Link href={runbook}>Open the runbook</Link>}
      </p>
    </div>
  );
}
