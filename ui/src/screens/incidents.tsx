// Incidents: what is open, and what happened before.
import { useMemo, useState } from "react";
import { incidentAddress, setParameters, useView } from "../address";
import { Age } from "../components/age";
import { Block } from "../components/block";
import { useHeldOrder } from "../components/held_order";
import { Link } from "../components/link";
import { Moment } from "../components/moment";
import { Name } from "../components/name";
import { Pick } from "../components/pick";
import { Rows } from "../components/rows";
import { Sign, toneOf } from "../components/sign";
import { usePageTitle } from "../components/title";
import { useIncidents } from "../data/incidents";
import { MINUTE, useNow } from "../data/page";
import { useNotNotified, useSilenced } from "../data/silences";
import type { Incident } from "../data/types";
import { wordsOf } from "../judge/headline";
import { monthsOf, openGroupsOf } from "../judge/incident_list";
import { byRank } from "../judge/incidents";
import { lengthText, problemLength } from "../text/incident";
import { month, since } from "../text/time";
import { count, exact, list } from "../text/units";
import { ReportButton } from "./incidents/report";

const CHOICES = [
  { value: "all", text: "All" },
  { value: "open", text: "Open" },
  { value: "affected", text: "Applications affected" },
] as const;
const PAGE = 200;
const MOST = 1000;

const idOf = (incident: Incident) => incident.id;

function Silenced({ incident }: { incident: Incident }) {
  const silenced = useSilenced(incident.cluster, incident.id);
  const text = [silenced && `${silenced}.`, useNotNotified(incident.cluster, incident.id)].filter(Boolean).join(" ");
  return text ? <span className="second"> {text}</span> : null;
}

function Row({ incident, now }: { incident: Incident; now: number }) {
  const {
    headline,
    acknowledgement,
    problem_began_at: began,
    ended_at: ended,
    unavailable_seconds: without,
  } = incident;
  const { text, impact, inUtc } = wordsOf(headline, now);
  const isResolving = ended === null && !incident.has_active_problem;
  const tone = toneOf(ended === null && incident.severity !== "info" ? headline.tone : incident.severity);
  return (
    <tr className={isResolving ? "muted" : undefined}>
      <td>
        <Sign tone={isResolving ? "info" : tone} />
        <Name text={incident.cluster} />
      </td>
      <td className="wrap" title={inUtc}>
        <Link href={incidentAddress(incident.id)} data-row>
          <b>{text}</b>
        </Link>{" "}
        {impact}
        {incident.has_active_problem && <Silenced incident={incident} />}
      </td>
      <td>
        <Moment at={began} now={now} text={since} />
        {incident.is_start_unobserved && <span className="second"> or earlier</span>}
      </td>
      <td className="num">{problemLength(incident) ?? <Age since={began} />}</td>
      <td className="num" data-before={without ? "Write outage:" : undefined}>
        {without === null ? (
          "unknown"
        ) : without === 0 ? (
          <span className="muted">0</span>
        ) : (
          lengthText(incident, without)
        )}
        {(incident.outage_count ?? 0) > 1 && <span className="second"> in {incident.outage_count} outages</span>}
      </td>
      <td>
        {acknowledgement ? (
          list(incident.acknowledged_by) || acknowledgement.by
        ) : (
          <span className="muted">not acknowledged</span>
        )}
      </td>
    </tr>
  );
}

interface GroupProps {
  title: string;
  note?: string;
  incidents: readonly Incident[];
  now: number;
}

function Group({ title, note, incidents, now }: GroupProps) {
  return (
    <>
      <tbody>
        <tr className="kind">
          <th colSpan={6} scope="rowgroup">
            <h2>
              {title} <span className="muted">{incidents.length}</span> {note && <small>{note}</small>}
            </h2>
          </th>
        </tr>
      </tbody>
      <Rows rows={incidents} columns={6} height={33} keyOf={idOf}>
        {(incident) => <Row incident={incident} now={now} />}
      </Rows>
    </>
  );
}

function Table({ incidents, isSearch }: { incidents: readonly Incident[]; isSearch: boolean }) {
  const now = useNow(MINUTE);
  const open = useMemo(() => incidents.filter((each) => each.ended_at === null).sort(byRank), [incidents]);
  const months = useMemo(
    () =>
      monthsOf(
        incidents.filter((each) => each.ended_at !== null),
        month,
      ),
    [incidents],
  );
  const order = useHeldOrder(open, idOf);
  if (incidents.length === 0) return <p className="section">{isSearch ? "No matching incidents." : "No incidents."}</p>;
  return (
    <table className="incidents" {...order.handlers}>
      <thead>
        <tr>
          <th>Cluster</th>
          <th>What happened</th>
          <th>Started</th>
          <th className="num" title="From the first start of the problem to its last end">
            Duration
          </th>
          <th className="num" title="How long all writes failed, in total">
            Write outage
          </th>
          <th>Acknowledged by</th>
        </tr>
      </thead>
      {openGroupsOf(order.shown).map(([title, rows]) => (
        <Group key={title} title={title} incidents={rows} now={now} />
      ))}
      {months.map(({ at, incidents: ended, unavailable, isMinimum }) => (
        <Group
          key={month(at)}
          title={`Ended in ${month(at)}`}
          note={
            unavailable > 0
              ? `applications could not write for ${isMinimum ? "at least " : ""}${exact(unavailable)}`
              : undefined
          }
          incidents={ended}
          now={now}
        />
      ))}
    </table>
  );
}

export function IncidentsScreen({ cluster }: { cluster: string | null }) {
  const { parameters } = useView();
  const state = CHOICES.find((each) => each.value === parameters.get("state"))?.value ?? "all";
  const typed = parameters.get("q") ?? "";
  const words = typed.trim();
  const [limit, setLimit] = useState(PAGE);
  const answer = useIncidents({
    cluster: cluster ?? parameters.get("cluster"),
    state: state === "open" ? "open" : null,
    q: words || null,
    limit,
  });
  const open = answer.data?.incidents.filter((each) => each.has_active_problem && each.severity !== "info").length;
  const title = !open || answer.problem ? "Incidents" : count(open, "open incident");
  usePageTitle(cluster ? `${title} · ${cluster}` : title);
  return (
    <>
      <h1 className="hidden">Incidents</h1>
      <div className="tools">
        <Pick
          label="Show"
          choices={CHOICES}
          value={state}
          onPick={(value) => setParameters({ state: value === "all" ? null : value })}
        />
        <span className="push">
          <input
            type="search"
            className="find"
            aria-label="Find"
            placeholder="Search incidents"
            data-key="/"
            value={typed}
            onChange={(event) => setParameters({ q: event.target.value || null }, true)}
          />
          <ReportButton cluster={cluster} />
        </span>
      </div>
      <Block of={answer}>
        {({ incidents, next_cursor: more }) => (
          <>
            <Table
              incidents={state === "affected" ? incidents.filter((each) => each.unavailable_seconds !== 0) : incidents}
              isSearch={words !== "" || state !== "all"}
            />
            {more !== null && (
              <p className="section">
                {limit < MOST ? (
                  <button type="button" onClick={() => setLimit(MOST)}>
                    Show older incidents
                  </button>
                ) : (
                  <span className="second">Search to find older incidents.</span>
                )}
              </p>
            )}
          </>
        )}
      </Block>
    </>
  );
}
