// A field for lines of etcd's log, with what they mean.
import { useContext, useState } from "react";
import { manualAddress } from "../address";
import { read, send } from "../data/client";
import { NO_ANSWER } from "../data/resources";
import type { ExplainedLog, LogFinding, StartFinding } from "../data/types";
import { count as counted, duration, integer, size } from "../text/units";
import { ActionButton, useAction } from "./action";
import { ProblemText } from "./block";
import { Command } from "./command";
import { Moment } from "./moment";
import { Prose } from "./prose";
import { ShownCluster } from "./shown_cluster";
import { Sign, toneOf } from "./sign";

async function explain(text: string): Promise<ExplainedLog> {
  const init = { method: "POST", body: JSON.stringify({ text }), headers: { "Content-Type": "application/json" } };
  const response = await send("/api/v1/explain-log", init).catch(() => Promise.reject(NO_ANSWER));
  if (response.status === 413)
    throw new Error("Too many lines. Use the command line instead: etcd-monitor explain-log FILE");
  return read(response);
}

function StartCause({ headline, evidence, next, steps }: StartFinding) {
  return (
    <li>
      <span />
      <Sign tone={toneOf("critical")} />
      <div>
        <b>{headline}</b>
        {evidence.map(({ text, logged_by: member }) => (
          <p key={`${member} ${text}`} className={member ? "log-line" : "second"}>
            {member ? <code>{text}</code> : text}
          </p>
        ))}
        <p>
          <Prose text={next} />
        </p>
        {steps.map(({ text, command, settings }, index) => (
          <div key={`${text} ${command}`}>
            <p>
              {index + 1}. <Prose text={text} />
            </p>
            {settings.map(({ name, value, line }) => (
              <p key={name} className="log-line">
                {value === null && "remove "}
                <code>{line}</code>
              </p>
            ))}
            {command && <Command text={command} />}
          </div>
        ))}
      </div>
    </li>
  );
}

function Finding({ finding, now }: { finding: LogFinding; now: number }) {
  const { members, count, episodes, next, runbook } = finding;
  const cluster = useContext(ShownCluster);
  const times = `${count} times${episodes > 1 ? ` in ${episodes} episodes` : ""}`;
  const facts = [...members, ...(count > 1 ? [times] : [])].join(", ");
  return (
    <li>
      {finding.first ? <Moment at={finding.first} now={now} /> : <span />}
      <Sign tone={toneOf(finding.severity)} />
      <div>
        {finding.cause === null ? <b>{finding.headline}</b> : `led to: ${finding.headline}`}
        {facts && <span className="second"> · {facts}</span>}
        {finding.standing === "solved" && <span className="second"> · solved by a later start</span>}
        {finding.standing === "open" && (finding.cause === null || finding.severity === "critical") && (
          <>
            <p className="log-line">
              <code>{finding.line}</code>
            </p>
            <p className="second">
              <Prose text={finding.meaning} />
            </p>
            <p>
              <Prose text={next.text} />{" "}
              {runbook && <a href={manualAddress(runbook.replace(/^docs\//, ""), { cluster })}>Runbook</a>}
            </p>
            {next.command && <Command text={next.command} />}
          </>
        )}
      </div>
    </li>
  );
}

function SlowRequests({ slow_requests: groups, other_slow_requests: others }: ExplainedLog) {
  if (groups.length === 0) return null;
  return (
    <>
      <h2>Slow requests</h2>
      <table className="brief">
        <thead>
          <tr>
            <th>Client</th>
            <th>Operation and key</th>
            <th className="num">Count</th>
            <th className="num">Bytes</th>
            <th className="num">Slowest</th>
          </tr>
        </thead>
        <tbody>
          {groups.map(({ client, operation, key, count, total_bytes, slowest_seconds }) => (
            <tr key={`${client} ${operation} ${key}`}>
              <td className="wrap">{client ?? "not logged"}</td>
              <td className="wrap">
                {operation} {key}
              </td>
              <td className="num">{integer(count)}</td>
              <td className="num">{size(total_bytes)}</td>
              <td className="num">{duration(slowest_seconds)}</td>
            </tr>
          ))}
        </tbody>
      </table>
      {others > 0 && <p className="note">And {counted(others, "other request")}.</p>}
    </>
  );
}

function NotUnderstood({ unknown, lines }: ExplainedLog) {
  if (lines.unknown === 0) return null;
  const others = unknown.reduce((rest, message) => rest - message.count, lines.unknown);
  return (
    <>
      <h2>Not understood: {counted(lines.unknown, "line")} with warnings or errors</h2>
      {unknown.map(({ level, text, count }) => (
        <p className="log-line" key={`${level} ${text}`}>
          {level}: <code>{text}</code> <span className="second">· {counted(count, "time")}</span>
        </p>
      ))}
      {others > 0 && <p className="note">And {counted(others, "other line")}.</p>}
    </>
  );
}

function verdictOf({ start, findings, lines }: ExplainedLog): string {
  if (start.length > 0 || findings.some((finding) => finding.severity !== "info")) return "";
  return lines.unknown === 0
    ? "No known problems found."
    : "No known problems found, but some warnings or errors were not understood.";
}

function leftOut({ lines, omitted_findings: omitted, omitted_critical_findings: critical }: ExplainedLog): string {
  const normal = lines.ordinary - lines.unclassified;
  const parts = [
    normal > 0 && `${counted(normal, "line")} of normal operation`,
    lines.unclassified > 0 && `${counted(lines.unclassified, "line")} without a log level`,
    omitted > 0 &&
      `${counted(omitted, "more finding")} (${critical > 0 ? `${critical} critical; ` : ""}` +
        "etcd-monitor explain-log --limit=0 prints them)",
  ].filter(Boolean);
  return parts.length === 0 ? "" : `Left out: ${parts.join(", ")}.`;
}

export function LogLines({ now }: { now: number }) {
  const [answer, setAnswer] = useState<ExplainedLog>();
  const action = useAction(async (fields) => {
    setAnswer(undefined);
    setAnswer(await explain(String(fields.get("lines"))));
  });
  return (
    <section className="explanation" aria-label="Explain a log">
      <form onSubmit={action.start}>
        <label>
          etcd log lines, or a client error message
          <textarea name="lines" rows={5} required spellCheck={false} />
        </label>
        <p className="actions">
          <ActionButton action={action} className="first" type="submit">
            Explain
          </ActionButton>
        </p>
      </form>
      <ProblemText problem={action.problem} />
      <div aria-live="polite">
        {answer && (
          <>
            {verdictOf(answer) && <p>{verdictOf(answer)}</p>}
            <ol className="tape">
              {answer.start.map((finding) => (
                <StartCause key={finding.headline} {...finding} />
              ))}
              {answer.findings.map((finding) => (
                <Finding key={`${finding.message} ${finding.first} ${finding.line}`} {...{ finding, now }} />
              ))}
            </ol>
            <SlowRequests {...answer} />
            <NotUnderstood {...answer} />
            <p className="note">{[leftOut(answer), ...answer.notes].join(" ")}</p>
          </>
        )}
      </div>
    </section>
  );
}
