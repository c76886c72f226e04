// Beside the next step: the problems, and below them what applications can still do, or the most likely cause.
import type { ReactNode } from "react";
import { Problems } from "../../components/problems";
import { Works } from "../../components/works";
import { useIncidentSummary } from "../../data/incidents";
import type { Alert, ClusterStatus, Member } from "../../data/types";
import { currentCause } from "../../text/incident";
import { Cause } from "../incident/cause";

interface Props {
  status: ClusterStatus;
  members: readonly Member[];
  alerts: readonly Alert[];
  /** The incident that the headline is about; null: there is none yet. */
  incident: string | null;
  /** The links between members while the network splits the cluster. */
  links: ReactNode;
}

export function Why({ status, members, alerts, incident, links }: Props) {
  const story = useIncidentSummary(incident).data;
  const isStopped = status.has_quorum === false || !status.has_leader;
  return (
    <div className="reasons">
      <Problems status={status} alerts={alerts} />
      {isStopped ? (
        <Works cluster={status.cluster} members={members} />
      ) : (
        links || (story && currentCause(story) && <Cause story={story} />)
      )}
    </div>
  );
}
