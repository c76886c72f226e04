// One cluster: what its state means for applications, and what to do.
import { useEffect, useMemo, useState } from "react";
import { address, incidentAddress, useView } from "../address";
import { AcknowledgeAll, peopleText } from "../components/acknowledge";
import { ActiveSilences } from "../components/active_silences";
import { Block, TryAgain } from "../components/block";
import { useColumns } from "../components/columns";
import { EventList } from "../components/event_list";
import { Facts } from "../components/facts";
import { HeadlineSection, NoHeadline, usePresent } from "../components/headline";
import { InfoAlerts } from "../components/info_alerts";
import { Link } from "../components/link";
import { MemberTable, NoMembers } from "../components/member_table";
import { NextStep } from "../components/next_step";
import { PeerMatrix } from "../components/peer_matrix";
import { quorumOf } from "../components/quorum_bar";
import { CurrentRepair } from "../components/repair";
import { usePageTitle } from "../components/title";
import { useEndedAlerts } from "../data/alerts";
import {
  useAlerts,
  useClusters,
  useCurrentMetrics,
  useEvents,
  useLeader,
  useMembers,
  usePeers,
  useStatus,
} from "../data/cluster";
import { useConnection, useNow } from "../data/page";
import type { Resource } from "../data/resources";
import { useSilenced } from "../data/silences";
import type { Alert, ClusterStatus, ClusterSummary, Member, Peers } from "../data/types";
import { NOTABLE } from "../judge/events";
import { headlineOf, pageTitle } from "../judge/headline";
import { isStillPending, notNotifiedOf, seriousOf } from "../judge/severity";
import { sentence } from "../text/sentence";
import { parse, since } from "../text/time";
import { LastHour } from "./last_hour";
import { Why } from "./overview/why";
import { PastOverview } from "./past_overview";

const NO_MEMBERS: Member[] = [];

interface LinksProps {
  peers: Resource<Peers>;
  members: Member[];
  status: ClusterStatus;
}

function Links({ peers, members, status }: LinksProps) {
  const { groups } = status.partition;
  return (
    <section>
      <h2>
        Peer links <small>round-trip time in ms{groups.length > 1 ? "; grouped by partition" : ""}</small>
      </h2>
      <Block of={peers} name="The peer links" quiet>
        {(data) => <PeerMatrix {...{ peers: data, members, groups }} />}
      </Block>
    </section>
  );
}

/** Without its alerts, the state of a cluster is not known. */
function NoAlerts({ cluster, problem }: { cluster: string; problem: Error }) {
  return (
    <div className="next">
      <div>
        <h2>Alerts</h2>
        <p className="second">{sentence(problem.message)}</p>
        <p className="second section">
          Notifications may not be going out.{" "}
          <Link href={`${address(cluster, "alerts")}?tab=channels`}>Test a channel</Link>
        </p>
      </div>
      <NextStep
        advice={{
          text: "Check the etcd-monitor logs.",
          host: "the monitor’s host",
          command: "journalctl -u etcd-monitor -n 50 --no-pager",
          touches: "nothing",
          runbook: null,
        }}
        finding={undefined}
      />
    </div>
  );
}

/** "Maintenance by ann until 15:05: “etcd 3.6.13”" */
function workText({ maintenance }: ClusterStatus, now: number): string {
  if (!maintenance) return "";
  const { by, reason, until } = maintenance;
  return `Maintenance by ${by} until ${since(parse(until) ?? now, now)}${reason ? `: “${reason}”` : "."}`;
}

/** "Ended at 14:33: The database was full for 2 min 41 s." */
const endedText = ({ ended }: ClusterStatus, now: number) =>
  ended
    ? `Ended at ${since(parse(ended.at) ?? now, now)}${ended.is_end_unobserved ? " or later" : ""}: ${ended.text}`
    : "";

// Who was notified of other alerts says nothing about the problem in the headline.
const STILL_PENDING = "The alert for this problem is still pending.";

/** Who works on the problem, or else why nobody does. A silence explains by itself that nobody was notified. */
function handlingText(alerts: readonly Alert[], silenced: string | undefined): string {
  const serious = seriousOf(alerts);
  const isTaken = serious.length > 0 && serious.every((alert) => alert.acknowledgement);
  if (silenced && !isTaken) return sentence(silenced);
  const nobody = notNotifiedOf(alerts.filter((alert) => !alert.acknowledgement));
  const hasPeople = isTaken || serious.some((alert) => alert.notified?.length);
  return [(hasPeople || !nobody) && peopleText(serious), nobody].filter(Boolean).join(" ");
}

const STATUS_IS_LATE = 3000;

/** The cluster's row in the heartbeat, if the status has not followed it in time. Until then, both would be mixed. */
function useRowAhead(status: ClusterStatus): ClusterSummary | undefined {
  const row = useClusters().data?.clusters.find((each) => each.name === status.cluster);
  const isAhead =
    row !== undefined &&
    row.headline.text !== status.headline.text &&
    (parse(row.timestamp) ?? 0) > (parse(status.timestamp) ?? 0);
  const [isLate, setLate] = useState(false);
  useEffect(() => {
    if (!isAhead) return setLate(false);
    const timer = setTimeout(() => setLate(true), STATUS_IS_LATE);
    return () => clearTimeout(timer);
  }, [isAhead]);
  return isAhead && isLate ? row : undefined;
}

function Content({ status }: { status: ClusterStatus }) {
  const { cluster } = status;
  const now = useNow(10_000);
  const { live } = useConnection();
  const answer = useMembers(cluster);
  const members = answer.data?.members ?? NO_MEMBERS;
  const columns = useColumns(members);
  const metrics = useCurrentMetrics(cluster).data;
  const leader = useLeader(cluster).data;
  const peers = usePeers(cluster);
  const alerts = useAlerts(cluster);
  const events = useEvents({ cluster, type: NOTABLE, distinct: "true", limit: 100 });
  // A proposed repair has its own panel, and an event when it ends.
  const shownEvents = useMemo(
    () => events.data?.events.filter(({ subject }) => subject !== "RepairProposed") ?? [],
    [events.data],
  );
  const ended = useEndedAlerts(cluster);
  const listed = alerts.data?.alerts ?? [];
  const serious = seriousOf(listed);
  const areKnown = alerts.data !== undefined && !alerts.problem;
  const ahead = useRowAhead(status);
  const headline = usePresent(headlineOf(status, ahead, alerts, now));
  const cut = status.partition.cut_off;
  const quorum = quorumOf(
    ahead ?? status,
    members.filter((member) => member.voter && cut.includes(member.name)).length,
  );
  usePageTitle(pageTitle({ ...status, available: (ahead ?? status).available }, headline, now), quorum, headline.tone);
  const facts = { status, members: answer.data?.members, leader, metrics, now };
  const isSplit = cut.length > 0;
  const isPending = isStillPending(status.next, listed);
  const incident = isPending || serious.length === 0 ? null : status.incident_id;
  const silenced = useSilenced(cluster, status.incident_id ?? undefined);
  const handling =
    isPending && serious.length > 0 ? STILL_PENDING : handlingText(listed, incident ? silenced : undefined);
  const note = (serious.length === 0 && workText(status, now)) || handling || endedText(status, now);
  const links = <Links {...{ peers, members, status }} />;
  return (
    <>
      <HeadlineSection
        headline={headline}
        at={status.timestamp}
        quorum={quorum}
        note={areKnown && !ahead ? note : undefined}
      >
        {alerts.problem && <TryAgain />}
        <AcknowledgeAll alerts={ahead ? [] : serious} />
        {incident && (
          <Link className="button" href={incidentAddress(incident)} data-key="i">
            Open incident
          </Link>
        )}
        {status.maintenance && (
          <Link className="button" href={address(cluster, "maintenance")}>
            Open maintenance
          </Link>
        )}
      </HeadlineSection>
      {alerts.problem && headline.tone === "unknown" && live ? (
        <NoAlerts cluster={cluster} problem={alerts.problem} />
      ) : (
        status.headline.tone !== "ok" && (
          <div className="next">
            <NextStep advice={status.next} finding={status.verdicts[0]} />
            <Why {...{ status, members, incident }} alerts={listed} links={isSplit && links} />
          </div>
        )
      )}
      <CurrentRepair cluster={cluster} />
      <Facts {...facts} />
      <section className="section">
        <Block of={answer} name="The members" quiet unknown={(problem) => (problem ? null : <NoMembers />)}>
          {(data) => <MemberTable {...{ cluster, metrics }} answer={data} alertsAreKnown={areKnown} />}
        </Block>
        <InfoAlerts cluster={cluster} alerts={listed} />
        <ActiveSilences cluster={cluster} />
      </section>
      <div className="split section grow">
        <section>
          <LastHour cluster={cluster} members={columns} metrics={metrics} />
        </section>
        <div>
          {!isSplit && links}
          <section className="section">
            <div className="head">
              <h2>Events</h2>
              <Link className="push" href={address(cluster, "events")}>
                All events
              </Link>
            </div>
            <Block of={events} name="The events">
              {() => (
                <EventList
                  events={shownEvents}
                  ended={ended}
                  now={now}
                  limit={7}
                  isOver={headline.tone === "ok"}
                  empty="No recent events."
                />
              )}
            </Block>
          </section>
        </div>
      </div>
    </>
  );
}

export function Overview({ cluster }: { cluster: string }) {
  const past = parse(useView().parameters.get("at"));
  if (past !== undefined) return <PastOverview cluster={cluster} at={past} />;
  return <Present cluster={cluster} />;
}

function Present({ cluster }: { cluster: string }) {
  return (
    <Block of={useStatus(cluster)} quiet unknown={(problem) => <NoHeadline cluster={cluster} problem={problem} />}>
      {(status) => <Content status={status} />}
    </Block>
  );
}
