// The problems of a cluster as `status` lists them: one line for each, the worst first.
import { address, alertAddress } from "../address";
import type { Alert, ClusterStatus } from "../data/types";
import { Link } from "./link";
import { Prose } from "./prose";
import { Sign, toneOf } from "./sign";

const SHOWN = 4;

/** `alerts`: those of the cluster, for the links. */
export function Problems({ status, alerts }: { status: ClusterStatus; alerts: readonly Alert[] }) {
  // The active monitor of a fleet may be a release without `findings`.
  const { cluster, findings = [] } = status;
  if (findings.length === 0) return null;
  return (
    <section>
      <h2>{findings.length === 1 ? "Problem" : "Problems"}</h2>
      <table className="brief">
        <tbody>
          {findings.slice(0, SHOWN).map(({ rule, subject, severity, text }) => {
            const own = alerts.filter((each) => each.rule === rule);
            const alert = own.find((each) => each.subject === subject) ?? own[0];
            return (
              <tr key={`${rule} ${subject}`}>
                <td>
                  <Sign tone={toneOf(severity)} />
                  {alert ? (
                    <Link href={alertAddress(alert.id)} data-row>
                      <b>{rule}</b>
                    </Link>
                  ) : (
                    <b>{rule}</b>
                  )}
                </td>
                <td className="wrap">
                  <Prose text={text} />
                </td>
              </tr>
            );
          })}
        </tbody>
      </table>
      {findings.length > SHOWN && <Link href={address(cluster, "alerts")}>{findings.length - SHOWN} more</Link>}
    </section>
  );
}
