// A field for lines of etcd's log, with what they mean.
import { type FormEvent, useState } from "react";
import { read, send } from "../data/client";
import { onMonitor } from "../data/root";
import type { ExplainedLog, LogFinding } from "../data/types";
import { ProblemText } from "./block";
import { Command } from "./command";
import { Moment } from "./moment";
import { Prose } from "./prose";
import { Sign, toneOf } from "./sign";

async function explain(text: string): Promise<ExplainedLog> {
  const init = { method: "POST", body: JSON.stringify({ text }), headers: { "Content-Type": "application/json" } };
  const response = await send("/api/v1/explain-log", init);
  if (response.status === 413)
    throw new Error("Too many lines. Use the command line instead: etcd-monitor explain-log FILE");
  return read(response);
}

function Finding({ finding, now }: { finding: LogFinding; now: number }) {
  const { members, count, next, runbook } = finding;
  const facts = [...members, ...(count > 1 ? [`${count} times`] : [])].join(", ");
  return (
    <li>
      {finding.first ? <Moment at={finding.first} now={now} /> : <span />}
      <Sign tone={toneOf(finding.severity)} />
      <div>
        {finding.cause === null ? <b>{finding.headline}</b> : `led to: ${finding.headline}`}
        {facts && <span className="second"> · {facts}</span>}
        {(finding.cause === null || finding.severity === "critical") && (
          <>
            <p className="second">
              <Prose text={finding.meaning} />
            </p>
            <p>
              <Prose text={next.text} />{" "}
              {runbook && <a href={onMonitor(`/${runbook.replace(/\.md$/, "")}`)}>Runbook</a>}
            </p>
            {next.command && <Command text={next.command} />}
          </>
        )}
      </div>
    </li>
  );
}

function summaryOf({ findings, lines }: ExplainedLog): string {
  if (findings.length === 0) {
    return lines.unknown === 0
      ? "No known problems found."
      : `No known problems found, but ${lines.unknown} of the lines are unrecognized warnings or errors.`;
  }
  const rest = lines.total - lines.explained;
  return rest === 0
    ? ""
    : `${rest} of ${lines.total} lines are not shown, including ${lines.unknown} unrecognized warnings.`;
}

export function LogLines({ now }: { now: number }) {
  const [answer, setAnswer] = useState<ExplainedLog>();
  const [problem, setProblem] = useState<Error>();
  const submit = (event: FormEvent<HTMLFormElement>) => {
    event.preventDefault();
    const text = String(new FormData(event.currentTarget).get("lines"));
    setProblem(undefined);
    explain(text).then(setAnswer, setProblem);
  };
  return (
    <section className="explanation" aria-label="Explain a log">
      <form onSubmit={submit}>
        <label>
          etcd log lines, or a client error message
          <textarea name="lines" rows={5} required spellCheck={false} />
        </label>
        <p className="actions">
          <button className="first" type="submit">
            Explain
          </button>
        </p>
      </form>
      <ProblemText problem={problem} />
      <div aria-live="polite">
        {answer && (
          <>
            <ol className="tape">
              {answer.findings.map((finding) => (
                <Finding key={`${finding.message} ${finding.first} ${finding.line}`} {...{ finding, now }} />
              ))}
            </ol>
            <p className="note">{summaryOf(answer)}</p>
          </>
        )}
      </div>
    </section>
  );
}
