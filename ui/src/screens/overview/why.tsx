// Beside the next step: what applications can still do, or the most likely cause, with the alerts folded below.
import { type ReactNode, useState } from "react";
import { address } from "../../address";
import type { FactSources } from "../../components/facts";
import { Fold } from "../../components/fold";
import { type Problem, Problems } from "../../components/problems";
import { Works } from "../../components/works";
import { useIncidentSummary } from "../../data/incidents";
import type { Alert } from "../../data/types";
import { openIncidents } from "../../judge/incidents";
import { currentCause } from "../../text/incident";
import { count } from "../../text/units";
import { Cause } from "../incident/cause";

interface Props {
  facts: FactSources;
  problems: readonly Problem[];
  /** Firing alerts of the cluster. */
  alerts: readonly Alert[];
  /** The incident that the headline is about; null: there is none yet. */
  incident: string | null;
  /** The links between members while the network splits the cluster. */
  links: ReactNode;
}

/** The worst incident of these alerts. */
export const incidentOf = (alerts: readonly Alert[]): string | null =>
  openIncidents(alerts, [])[0]?.alerts.find((alert) => alert.incident_id)?.incident_id ?? null;

export function Why({ facts, problems, alerts, incident, links }: Props) {
  const { status, members = [] } = facts;
  const [open, setOpen] = useState(false);
  const story = useIncidentSummary(incident).data;
  const isStopped = status.has_quorum === false || !status.has_leader;
  const more = address(status.cluster, "alerts");
  const title = alerts.length ? `${count(alerts.length, "alert")} firing` : count(problems.length, "problem");
  const reason = isStopped ? (
    <Works cluster={status.cluster} members={members} />
  ) : (
    links || (story && currentCause(story) ? <Cause story={story} /> : null)
  );
  if (!reason) {
    return (
      <section>
        <h2>
          Problems <small>{title}</small>
        </h2>
        <Problems rows={problems} more={more} />
      </section>
    );
  }
  return (
    <div>
      {reason}
      {problems.length > 0 && (
        <p className="section">
          <Fold open={open} onToggle={() => setOpen(!open)}>
            {title}
          </Fold>
        </p>
      )}
      {open && <Problems rows={problems} more={more} />}
    </div>
  );
}
