// The health of the Metrics page: each member's availability and role, the leader, quorum and partitions.
import { Fragment } from "react";
import { Axis } from "../../charts/axis";
import { ROLE_LEGEND, RoleStrip } from "../../components/role_strip";
import { useStatus } from "../../data/cluster";
import type { Window } from "../../data/history";
import { useConnection } from "../../data/page";
import type { ClusterStatus } from "../../data/types";
import { count } from "../../text/units";
import type { Shared } from "./panel";
import { MEMBER_METRICS } from "./panels";

type State = [text: string, tone?: "warn" | "crit"];
const UNKNOWN_STATE: State = ["Unknown."];

function leaderState({ has_leader, leader, leader_changes }: ClusterStatus): State {
  const changes = `${count(leader_changes, "leader change")} since monitoring started.`;
  return has_leader
    ? [`${leader ?? "An unknown member"} is the leader. ${changes}`]
    : [`No leader. ${changes}`, "crit"];
}

function quorumState({ has_quorum, available, voters, quorum_size }: ClusterStatus): State {
  if (has_quorum === null || voters === null) return UNKNOWN_STATE;
  const counts = `${available} of ${count(voters, "voting member")} available, ${quorum_size} needed.`;
  return has_quorum ? [counts] : [`Quorum is lost. ${counts}`, "crit"];
}

function partitionState({ network_partition, partition }: ClusterStatus): State {
  if (network_partition) return [`Detected: ${count(partition.cut_links.length, "link")} cut.`, "crit"];
  if (partition.suspected) return ["Suspected.", "warn"];
  return ["None detected."];
}

const STATES = { "Leader now": leaderState, "Quorum now": quorumState, "Partition now": partitionState };

export function Health({ cluster, window, range, marks, columns, cursor }: Shared & { window: Window }) {
  const { data: status, problem } = useStatus(cluster);
  const isKnown = useConnection().live && !problem && status && status.state !== "unknown";
  return (
    <>
      <h2>
        Health <small>{ROLE_LEGEND}</small>
      </h2>
      <div className="strips">
        {Object.entries(STATES).map(([name, stateOf]) => {
          const [text, tone = ""] = isKnown ? stateOf(status) : UNKNOWN_STATE;
          return (
            <Fragment key={name}>
              <div>
                <b>{name}</b>
              </div>
              <div className={`row-text ${tone}`}>{text}</div>
            </Fragment>
          );
        })}
        {columns.map(({ id, name }) => (
          <RoleStrip key={id} {...{ cluster, id, window, range, marks }} label={name} group={MEMBER_METRICS} />
        ))}
        <div />
        <Axis range={range} cursor={cursor} />
      </div>
    </>
  );
}
