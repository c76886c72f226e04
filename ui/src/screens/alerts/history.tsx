// State changes of alerts, the newest first.
import { Fragment, useMemo } from "react";
import { alertAddress } from "../../address";
import { Link } from "../../components/link";
import { Moment } from "../../components/moment";
import { MoreButton, usePages } from "../../components/pages";
import { Prose } from "../../components/prose";
import { Rows } from "../../components/rows";
import { RuleName } from "../../components/rule_name";
import { Sign, toneOf } from "../../components/sign";
import { MINUTE, useNow } from "../../data/page";
import type { Alert } from "../../data/types";
import { type Change, foldChanges } from "../../judge/alert_history";

function Subjects({ alerts }: { alerts: readonly Alert[] }) {
  return alerts
    .filter((alert) => alert.subject && alert.subject !== alert.cluster)
    .sort((a, b) => a.subject.localeCompare(b.subject))
    .map((alert, index) => (
      <Fragment key={alert.id}>
        {index > 0 && ", "}
        {alerts.length > 1 ? <Link href={alertAddress(alert.id)}>{alert.subject}</Link> : alert.subject}
      </Fragment>
    ));
}

export function AlertHistory({ cluster }: { cluster: string | null }) {
  const now = useNow(MINUTE);
  const pages = usePages<Change>("/api/v1/alerts/history", "history", { cluster });
  const rows = useMemo(() => foldChanges(pages.rows), [pages.rows]);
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
        <Rows rows={rows} columns={5} height={29} keyOf={({ what, at, alert }) => `${at} ${alert.id} ${what}`}>
          {({ what, at, alert, alerts }) => (
            <tr>
              <td>
                <Moment at={at} now={now} />
              </td>
              <td>
                <Sign tone={what === "resolved" ? "ok" : toneOf(alert.severity)} />
                <Link href={alertAddress(alert.id)} data-row>
                  <RuleName name={alert.rule} />
                </Link>
              </td>
              {cluster === null && <td>{alert.cluster}</td>}
              <td className={alerts.length > 3 ? "wrap" : undefined}>
                <Subjects alerts={alerts} />
              </td>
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
