// What happened, the newest first.

import { useMemo } from "react";
import { address, alertAddress, setParameters, useView } from "../address";
import { Explanation } from "../components/explanation";
import { Link } from "../components/link";
import { LogLines } from "../components/log_lines";
import { Moment } from "../components/moment";
import { MoreButton, usePages } from "../components/pages";
import { Pick } from "../components/pick";
import { Prose } from "../components/prose";
import { Rows } from "../components/rows";
import { Sign } from "../components/sign";
import { usePageTitle } from "../components/title";
import { useEndedAlerts } from "../data/alerts";
import { MINUTE, useNow } from "../data/page";
import type { Event } from "../data/types";
import { IMPORTANT, rowsOf } from "../judge/events";

const KINDS = [
  { value: "notable", text: "Important", types: IMPORTANT },
  {
    value: "members",
    text: "Members",
    types:
      "leader_changed,leader_lost,member_down,member_up,member_reconnected,member_restarted,member_added,member_removed,member_promoted,member_renamed,version_changed",
  },
  {
    value: "alerts",
    text: "Alerts",
    types: "alert_firing,alert_changed,alert_resolved,alarm_raised,alarm_cleared",
  },
  {
    value: "notifications",
    text: "Notifications",
    types: "notification_delivered,notification_retry,notification_rejected",
  },
  { value: "all", text: "All", types: null },
];

export function EventsScreen({ cluster }: { cluster: string | null }) {
  const now = useNow(MINUTE);
  const { parameters } = useView();
  const type = parameters.get("type") ?? "notable";
  // A link may also name the types of the API.
  const kind = KINDS.find((each) => each.value === type) ?? { types: type };
  const distinct = type === "notable" ? "true" : null;
  const pages = usePages<Event>("/api/v1/events", "events", { cluster, type: kind.types, distinct });
  const before = parameters.get("before");
  const ended = useEndedAlerts(cluster);
  // The other lists are the log itself, with each step of an alert as it was written.
  const rows = useMemo(() => rowsOf(pages.rows, distinct ? ended : undefined), [pages.rows, distinct, ended]);
  usePageTitle(`Events${cluster ? ` · ${cluster}` : ""}`);
  return (
    <>
      <h1 className="hidden">Events</h1>
      <div className="tools">
        <Pick
          label="Event type"
          choices={KINDS}
          value={type}
          onPick={(value) => setParameters({ type: value === "notable" ? null : value })}
        />
        <button
          type="button"
          className="push"
          aria-expanded={parameters.has("log")}
          onClick={() => setParameters({ log: parameters.has("log") ? null : "" })}
        >
          Explain a log
        </button>
        {cluster !== null && (
          <button
            type="button"
            aria-expanded={before !== null}
            // `now` is rounded up, and the API refuses times in the future.
            onClick={() => setParameters({ before: before === null ? new Date(now - MINUTE).toISOString() : null })}
          >
            What happened before?
          </button>
        )}
      </div>
      {parameters.has("log") && <LogLines now={now} />}
      {cluster !== null && before !== null && (
        <>
          <Explanation cluster={cluster} at={before} now={now} />
          <p className="note">Click the time of an event to see what happened before it.</p>
        </>
      )}
      <table className="history">
        <thead>
          <tr>
            <th>Time</th>
            {cluster === null && <th>Cluster</th>}
            <th>Event</th>
          </tr>
        </thead>
        <Rows rows={rows} columns={3} height={29} keyOf={(row) => row.key}>
          {(row) => (
            <tr>
              <td className="muted">
                {row.cluster === null ? (
                  <Moment at={row.at} now={now} />
                ) : (
                  <Link
                    className="quiet"
                    href={`${address(row.cluster, "events")}?before=${encodeURIComponent(row.at)}`}
                    title="What happened before?"
                  >
                    <Moment at={row.at} now={now} />
                    <span className="hidden">: what happened before?</span>
                  </Link>
                )}
              </td>
              {cluster === null && <td>{row.cluster ?? "this monitor"}</td>}
              <td className={row.isPast ? "wrap second" : "wrap"} title={row.isPast ? row.logged : undefined}>
                <Sign tone={row.tone} />
                {row.alert ? (
                  <Link className="quiet" href={alertAddress(row.alert)} data-row>
                    <Prose text={row.text} cluster={row.cluster} />
                  </Link>
                ) : (
                  <Prose text={row.text} cluster={row.cluster} />
                )}
              </td>
            </tr>
          )}
        </Rows>
      </table>
      <MoreButton pages={pages} empty="No matching events in the retention period." />
    </>
  );
}
