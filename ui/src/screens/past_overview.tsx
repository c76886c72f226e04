// One cluster as it was at an earlier time, from its incidents, metrics and events.
import { useMemo } from "react";
import { address, incidentAddress, setParameters } from "../address";
import { Block } from "../components/block";
import { useColumns } from "../components/columns";
import { EventList } from "../components/event_list";
import { Link } from "../components/link";
import { ROLE_METRICS } from "../components/role_strip";
import { Sign, toneOf } from "../components/sign";
import { usePageTitle } from "../components/title";
import { query } from "../data/client";
import { useEvents, useMembers } from "../data/cluster";
import { HOUR, type Series, useHistory } from "../data/history";
import { useIncidents } from "../data/incidents";
import { MINUTE, useNow } from "../data/page";
import type { Incident } from "../data/types";
import { NOTABLE } from "../judge/events";
import { wordsOf } from "../judge/headline";
import { pastState, valuesAt } from "../judge/past_state";
import { byTone } from "../judge/severity";
import { clock, sameDay, since, utc, zone } from "../text/time";
import { integer, milliseconds, size, UNKNOWN } from "../text/units";
import { LastHour } from "./last_hour";

const METRICS = [...ROLE_METRICS, "db_size_bytes", "apply_lag_entries", "wal_fsync_p99_seconds"];

/** Those whose problems had begun, even if no alert was firing yet; the worst first. */
export const openAt = (incidents: readonly Incident[], at: number): Incident[] =>
  incidents
    .filter(
      ({ began_at: began, started_at: fired, ended_at: to }) =>
        Date.parse(began ?? fired) <= at && (to === null || Date.parse(to) > at),
    )
    .sort(byTone);

function Incidents({ cluster, at, now }: { cluster: string; at: number; now: number }) {
  const time = new Date(at).toISOString();
  const answer = useIncidents({
    cluster,
    severity: "warning",
    from: time,
    // The monitor selects by the first alert, which fires after the problem has begun.
    to: new Date(at + HOUR).toISOString(),
    limit: 50,
  });
  return (
    <Block of={answer} name="The incidents">
      {({ incidents }) => {
        const open = openAt(incidents, at);
        if (open.length === 0)
          return (
            <p className="section">
              No incident covers this time. A problem that ends before its alert fires has no incident.
            </p>
          );
        return (
          <ul className="lines section">
            {open.map((incident) => {
              const { text, impact } = wordsOf(incident.headline, now);
              return (
                <li key={incident.id}>
                  <span>
                    <Sign tone={toneOf(incident.severity)} />
                    <Link href={incidentAddress(incident.id)} data-row>
                      {text} {impact}
                    </Link>
                  </span>
                </li>
              );
            })}
          </ul>
        );
      }}
    </Block>
  );
}

function Members({ cluster, at }: { cluster: string; at: number }) {
  const columns = useColumns(useMembers(cluster).data?.members);
  // The window of the charts below. Another one would have other steps, and so other numbers.
  const window = useMemo(() => ({ length: HOUR, end: at }), [at]);
  const up = useHistory(cluster, "up", window, null, METRICS);
  const leads = useHistory(cluster, "is_leader", window, null, METRICS);
  const states = useHistory(cluster, "state_code", window, null, METRICS);
  const sizes = useHistory(cluster, "db_size_bytes", window, null, METRICS);
  const lags = useHistory(cluster, "apply_lag_entries", window, null, METRICS);
  const fsyncs = useHistory(cluster, "wal_fsync_p99_seconds", window, null, METRICS);
  const rows = columns.map(({ id, name }) => {
    const of = ({ members }: Series) => members.get(id) ?? [];
    const lines = { up: of(up), code: of(states), leads: of(leads), size: of(sizes), lag: of(lags), fsync: of(fsyncs) };
    const values = valuesAt(lines, at, up.gap * 2);
    return { id, name, values, state: pastState(values.code, values.up), responds: values.up === 1 };
  });
  return (
    <table className="section">
      <thead>
        <tr>
          <th>Member</th>
          <th>Role</th>
          <th>State</th>
          <th className="num">Database</th>
          <th className="num">Apply lag</th>
          <th className="num">WAL fsync p99, ms</th>
        </tr>
      </thead>
      <tbody>
        {rows.map(({ id, name, values, state, responds }) => (
          <tr key={id} className={state.fault ? `tint-${state.tone}` : undefined}>
            <td>
              <b>{name}</b>
            </td>
            <td>{!responds ? UNKNOWN : (values.leads ?? 0) > 0.5 ? <b>leader</b> : "follower"}</td>
            <td>{state.fault ? <b className={state.tone}>{state.text}</b> : state.text}</td>
            <td className="num">{size(values.size)}</td>
            <td className="num">{responds ? integer(values.lag) : UNKNOWN}</td>
            <td className="num">{responds ? milliseconds(values.fsync) : UNKNOWN}</td>
          </tr>
        ))}
      </tbody>
    </table>
  );
}

const BackToLive = () => (
  <button type="button" onClick={() => setParameters({ at: null })}>
    Back to live
  </button>
);

export function PastOverview({ cluster, at }: { cluster: string; at: number }) {
  const now = useNow(10_000);
  if (at <= now) return <AsItWas cluster={cluster} at={at} />;
  return (
    <div className="notice past" role="status">
      <h1 title={utc(at)}>
        {since(at, now)} {zone(at)} is in the future.
      </h1>
      <BackToLive />
    </div>
  );
}

function AsItWas({ cluster, at }: { cluster: string; at: number }) {
  const now = useNow(MINUTE);
  const columns = useColumns(useMembers(cluster).data?.members);
  const time = new Date(at).toISOString();
  const events = useEvents({ cluster, type: NOTABLE, distinct: "true", to: time, limit: 100 });
  const shown = `${sameDay(at, now) ? clock(at) : since(at, now)} ${zone(at)}`;
  usePageTitle(`${cluster} at ${shown}`);
  return (
    <>
      <div className="notice past" role="status">
        <h1 title={utc(at)}>
          {cluster} as it was at {shown}
        </h1>
        <BackToLive />
      </div>
      <Incidents cluster={cluster} at={at} now={now} />
      <Members cluster={cluster} at={at} />
      <div className="split section grow">
        <section>
          <LastHour cluster={cluster} members={columns} metrics={undefined} end={at} />
        </section>
        <section>
          <div className="head">
            <h2>Earlier events</h2>
            <Link className="push" href={query(address(cluster, "events"), { before: time })}>
              What happened before?
            </Link>
          </div>
          <Block of={events} name="The events">
            {(data) => <EventList events={data.events} now={now} limit={12} empty="No recent events." />}
          </Block>
        </section>
      </div>
    </>
  );
}
