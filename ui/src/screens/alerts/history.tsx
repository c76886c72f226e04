// State changes of alerts, the newest first.
import { alertAddress } from "../../address";
import { Link } from "../../components/link";
import { Moment } from "../../components/moment";
import { MoreButton, usePages } from "../../components/pages";
import { Prose } from "../../components/prose";
import { Rows } from "../../components/rows";
import { Sign, toneOf } from "../../components/sign";
import { MINUTE, useNow } from "../../data/page";
import type { Alert } from "../../data/types";

interface Change {
  what: string;
  at: string;
  alert: Alert;
}

export function AlertHistory({ cluster }: { cluster: string | null }) {
  const now = useNow(MINUTE);
  const pages = usePages<Change>("/api/v1/alerts/history", "history", { cluster, limit: 100 });
  return (
    <>
      <table className="history">
        <thead>
          <tr>
            <th>Time</th>
            <th>Rule</th>
            {cluster === null && <th>Cluster</th>}
            <th>Subject</th>
            <th>What happened</th>
          </tr>
        </thead>
        <Rows rows={pages.rows} columns={5} height={29} keyOf={({ what, at, alert }) => `${at} ${alert.id} ${what}`}>
          {({ what, at, alert }) => (
            <tr>
              <td>
                <Moment at={at} now={now} />
              </td>
              <td>
                <Sign tone={what === "resolved" ? "ok" : toneOf(alert.severity)} />
                <Link href={alertAddress(alert.id)} data-row>
                  {alert.rule}
                </Link>
              </td>
              {cluster === null && <td>{alert.cluster}</td>}
              <td>{alert.subject === alert.cluster ? "" : alert.subject}</td>
              <td className="wrap">
                {what !== "resolved" && `${what}: `}
                <Prose text={alert.summary} cluster={alert.cluster} />
              </td>
            </tr>
          )}
        </Rows>
      </table>
      <MoreButton pages={pages} empty="No alert changes in the retention period." />
    </>
  );
}
