// When alerts fired and resolved, the newest first.
import { useEffect, useMemo } from "react";
import { alertAddress } from "../../address";
import { Link } from "../../components/link";
import { Moment } from "../../components/moment";
import { MoreButton, usePages } from "../../components/pages";
import { Prose } from "../../components/prose";
import { Rows } from "../../components/rows";
import { Sign, toneOf } from "../../components/sign";
import { MINUTE, useNow } from "../../data/page";
import type { Alert } from "../../data/types";
import { type Change, foldChanges } from "../../judge/alert_history";
import { bySeverity } from "../../judge/severity";

const WORDS: Record<string, string> = { firing: "Fired", changed: "Changed", resolved: "Resolved" };
// A page of the API may have few changes besides pending ones.
const ENOUGH_ROWS = 20;
const MOST_CHANGES = 1000;

function Tags({ alerts }: { alerts: readonly Alert[] }) {
  const nameOf = ({ rule, subject, cluster }: Alert) => (subject && subject !== cluster ? `${rule} ${subject}` : rule);
  return [...alerts]
    .sort((a, b) => nameOf(a).localeCompare(nameOf(b)))
    .map((alert, index) => (
      <Link key={alert.id} className="chip" href={alertAddress(alert.id)} data-row={index === 0 || undefined}>
        {nameOf(alert)}
      </Link>
    ));
}

export function AlertHistory({ cluster }: { cluster: string | null }) {
  const now = useNow(MINUTE);
  const pages = usePages<Change>("/api/v1/alerts/history", "history", { cluster });
  const rows = useMemo(() => foldChanges(pages.rows), [pages.rows]);
  useEffect(() => {
    if (rows.length < ENOUGH_ROWS && pages.rows.length < MOST_CHANGES) pages.more?.();
  }, [pages.rows]);
  return (
    <>
      {rows.length > 0 && (
        <table className="history top">
          <thead>
            <tr>
              <th>Time</th>
              <th>Change</th>
              {cluster === null && <th>Cluster</th>}
              <th>What happened</th>
              <th>Alerts</th>
            </tr>
          </thead>
          <Rows rows={rows} columns={5} height={35} keyOf={({ what, at, alert }) => `${at} ${alert.id} ${what}`}>
            {({ what, at, alert, alerts }) => (
              <tr>
                <td>
                  <Moment at={at} now={now} />
                </td>
                <td>
                  <Sign
                    tone={what === "resolved" ? "ok" : toneOf([...alerts].sort(bySeverity)[0]?.severity ?? "info")}
                  />
                  {WORDS[what] ?? what}
                </td>
                {cluster === null && <td>{alert.cluster}</td>}
                <td className="wrap">
                  <Prose text={alert.summary} cluster={alert.cluster} />
                </td>
                <td className="wrap">
                  <Tags alerts={alerts} />
                </td>
              </tr>
            )}
          </Rows>
        </table>
      )}
      <MoreButton pages={{ ...pages, rows }} empty="No alerts fired in the retention period." />
    </>
  );
}
