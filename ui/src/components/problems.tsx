// Findings and alerts of a cluster, the worst first.
import { alertAddress } from "../address";
import type { Alert, Severity, Verdict } from "../data/types";
import { bySeverity } from "../judge/severity";
import { Age } from "./age";
import { Link } from "./link";
import { Prose } from "./prose";
import { Sign, toneOf } from "./sign";

const SHOWN = 4;

export interface Problem {
  key: string;
  rule: string;
  severity: Severity;
  summary: string;
  /** Of its alert. */
  id: string | null;
  since: string | null;
}

/** An alert stands for the findings that it reports. */
export function problemsOf(verdicts: readonly Verdict[], alerts: readonly Alert[]): Problem[] {
  const firing = alerts.filter((alert) => alert.state === "firing");
  const reported = new Set(firing.map((alert) => `${alert.rule} ${alert.subject}`));
  const rows = [
    ...firing.map((alert) => ({
      key: alert.id,
      rule: alert.rule,
      severity: alert.severity,
      summary: alert.summary,
      id: alert.id,
      since: alert.firing_since,
    })),
    ...verdicts
      .filter((verdict) => !reported.has(`${verdict.check} ${verdict.subject}`))
      .map((verdict) => ({
        key: `${verdict.check} ${verdict.subject}`,
        rule: verdict.check,
        severity: verdict.severity,
        summary: verdict.summary,
        id: alerts.find((alert) => alert.rule === verdict.check && alert.subject === verdict.subject)?.id ?? null,
        since: verdict.since,
      })),
  ];
  // Alerts with one cause have one text.
  const isFirst = (row: Problem, index: number, all: Problem[]) =>
    all.findIndex((each) => each.summary === row.summary) === index;
  return rows.sort(bySeverity).filter(isFirst);
}

export function Problems({ rows, more }: { rows: readonly Problem[]; more: string }) {
  return (
    <table className="brief">
      <tbody>
        {rows.slice(0, SHOWN).map((row) => (
          <tr key={row.key}>
            <td>
              <Sign tone={toneOf(row.severity)} />
              {row.id ? (
                <Link href={alertAddress(row.id)} data-row>
                  <b>{row.rule}</b>
                </Link>
              ) : (
                <b>{row.rule}</b>
              )}
            </td>
            <td className="wrap">
              <Prose text={row.summary} />
            </td>
            <td className="num muted">
              <Age since={row.since} />
            </td>
          </tr>
        ))}
        {rows.length > SHOWN && (
          <tr>
            <td colSpan={3}>
              <Link href={more}>{rows.length - SHOWN} more</Link>
            </td>
          </tr>
        )}
      </tbody>
    </table>
  );
}
