// Moves the leader to another member, so that a restart causes no election.
import { useState } from "react";
import { address } from "../address";
import { change } from "../data/client";
import { useRepairs, useStatus } from "../data/cluster";
import { MINUTE, resources, useNow } from "../data/page";
import { useRights } from "../data/rights";
import type { Repair } from "../data/types";
import { Link } from "./link";
import { Moment } from "./moment";
import { Question } from "./question";

interface Asked {
  repair: string;
  /** The name of the former leader. */
  member: string;
}

interface ResultProps {
  repair: Repair | undefined;
  member: string;
  waitingFor: string | null | undefined;
}

/** It stays on the page, so it does not say who leads or whether a restart is safe: both can change. */
function Result({ repair, member, waitingFor }: ResultProps) {
  const now = useNow(MINUTE);
  if (!repair || repair.state === "running")
    return `Moving leadership off ${member}${waitingFor ? `. Waiting: ${waitingFor}` : ""}.`;
  if (repair.state !== "done") return `Leadership was not moved: ${repair.result ?? repair.state}`;
  return (
    <>
      Leadership was moved off {member} at <Moment at={repair.ended_at} now={now} />.{" "}
      <Link href={address(repair.cluster, "maintenance")}>Check whether a restart is safe</Link>
    </>
  );
}

/** `member`: id in hex; the button is shown only while this member leads. */
export function MoveLeader({ cluster, member }: { cluster: string; member?: string | null }) {
  const { may } = useRights();
  const status = useStatus(cluster).data;
  const answer = useRepairs().data;
  const [asked, setAsked] = useState<Asked>();
  const plan = answer?.clusters.find((each) => each.cluster === cluster);
  const isActive = plan?.mode === "approve" || plan?.mode === "auto";
  const { leader, leader_id_hex: id, voters } = status ?? {};
  const isLeader = leader && id && (member === undefined || member === id) && (voters ?? 0) > 1;
  const move = async () => {
    const begun = await change<Repair>("POST", "/api/v1/repairs", { cluster, kind: "move_leader", member: id });
    setAsked({ repair: begun.id, member: leader ?? "" });
    resources.refresh("/api/v1/repairs");
  };
  const repair = answer?.repairs.find((each) => each.id === asked?.repair);
  const isRunning = asked !== undefined && (!repair || repair.state === "running");
  return (
    <div className="push">
      {isActive && isLeader && !isRunning && may("operate", cluster) && (
        <Question
          text={`Move the leader off ${leader}`}
          title={`Move the leader of ${cluster} off ${leader}?`}
          effect={`Another member takes over, so that ${leader} can be restarted without an election. Requests may be delayed briefly.`}
          confirm="Move the leader"
          onConfirm={move}
        />
      )}
      <span role="status">
        {asked && <Result repair={repair} member={asked.member} waitingFor={plan?.waiting_for} />}
      </span>
    </div>
  );
}
