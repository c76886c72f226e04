// What to do next: the command with its host, and what it changes.
import { runbookAddress } from "../address";
import type { Advice, Verdict } from "../data/types";
import { Command } from "./command";
import { Prose } from "./prose";

interface Props {
  advice: Advice | null | undefined;
  finding: Pick<Verdict, "check"> | undefined;
  title?: string;
}

export function NextStep({ advice, finding, title = "Next step" }: Props) {
  if (!advice?.text && !advice?.command) {
    return (
      <div>
        <h2>{title}</h2>
        {finding ? (
          <p className="second">
            See the <a href={runbookAddress(finding.check)}>runbook</a> for what to check and what to do.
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
        {finding && <a href={runbookAddress(finding.check)}>Open the runbook</a>}
      </p>
    </div>
  );
}
