// The incidents in the range of the charts.
import { useMemo } from "react";
import { incidentAddress } from "../../address";
import type { Band } from "../../charts/plot";
import type { Range } from "../../charts/scale";
import { Link } from "../../components/link";
import { Sign, toneOf } from "../../components/sign";
import { query } from "../../data/client";
import { timesOf, type Window } from "../../data/history";
import { useResource } from "../../data/page";
import type { Incident, Incidents } from "../../data/types";
import { wordsOf } from "../../judge/headline";
import { problemLength } from "../../text/incident";
import { parse, since } from "../../text/time";

const NAMED = 3;

/** `to` is infinite while the problem in its headline lasts. */
export type IncidentRange = Band & { incident: Incident };

export function useIncidentRanges(cluster: string, window: Window): readonly IncidentRange[] {
  const path = query("/api/v1/incidents", { cluster, severity: "warning", ...timesOf(window), limit: 50 });
  const { data } = useResource<Incidents>(path, { every: 60_000, topics: ["alert"] });
  return useMemo(
    () =>
      (data?.incidents ?? []).flatMap((incident) => {
        const from = parse(incident.problem_began_at);
        const tone = incident.severity === "critical" ? "crit" : "warn";
        const to = parse(incident.problem_ended_at) ?? Infinity;
        return from === undefined ? [] : [{ incident, from, to, tone }];
      }),
    [data],
  );
}

interface Props {
  incidents: readonly IncidentRange[];
  range: Range;
  now: number;
}

export function IncidentLinks({ incidents, range, now }: Props) {
  const shown = incidents.filter(({ from, to }) => from < range.to && to > range.from);
  return (
    <div className="incident-links">
      {shown.slice(0, NAMED).map(({ incident, from, to }) => (
        <span key={incident.id}>
          <Sign tone={toneOf(incident.severity)} />
          {Number.isFinite(to)
            ? `Incident at ${since(from, now)}, for ${problemLength(incident)}:`
            : `Incident since ${since(from, now)}:`}{" "}
          <Link href={incidentAddress(incident.id)}>{wordsOf(incident.headline, now).text}</Link>
        </span>
      ))}
      {shown.length > NAMED && <span className="muted">and {shown.length - NAMED} more</span>}
    </div>
  );
}
