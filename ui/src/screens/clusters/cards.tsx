// The start page of a monitor with a few clusters: a card for each, and what happened in them.
import { address } from "../../address";
import { Block } from "../../components/block";
import { EventList } from "../../components/event_list";
import { Link } from "../../components/link";
import { Name } from "../../components/name";
import { QuorumBar, quorumOf } from "../../components/quorum_bar";
import { Sign, toneOf } from "../../components/sign";
import { useEvents } from "../../data/cluster";
import { MINUTE, useNow } from "../../data/page";
import { useSilenced } from "../../data/silences";
import type { ClusterSummary } from "../../data/types";
import { NOTABLE } from "../../judge/events";
import { CONDITIONS, shownTone, versionOf } from "../../judge/fleet";
import { wordsOf } from "../../judge/headline";
import { integer, UNKNOWN } from "../../text/units";

interface CardProps {
  cluster: ClusterSummary;
  /** The alerts are known. */
  areKnown: boolean;
  /** Who has acknowledged its alerts. */
  people: string | undefined;
}

export function ClusterCard({ cluster, areKnown, people }: CardProps) {
  const silenced = useSilenced(cluster.name);
  const { text, impact, inUtc } = wordsOf(cluster.headline, useNow(MINUTE));
  const tone = shownTone(cluster, areKnown);
  const facts = [
    ["Members up", cluster.available === null ? UNKNOWN : `${cluster.available} of ${integer(cluster.member_count)}`],
    ["Leader", cluster.leader ?? UNKNOWN],
    ["Version", versionOf(cluster)],
    ["Open incidents", integer(cluster.open_incidents.count)],
  ];
  return (
    <section className={`card ${CONDITIONS[tone]}`}>
      <h2>
        <QuorumBar quorum={quorumOf(cluster)} size="large" />
        <Link href={address(cluster.name)} data-row>
          <Name text={cluster.name} room={18} />
        </Link>
      </h2>
      <p title={inUtc}>
        <Sign tone={toneOf(tone)} />
        {tone === cluster.headline.tone ? (
          <>
            <b>{text}</b> {impact}
          </>
        ) : (
          "Its alerts are unknown."
        )}
        {people && ` Acknowledged by ${people}.`}
        {silenced && cluster.headline.tone !== "ok" && ` ${silenced}.`}
      </p>
      <dl className="pairs line">
        {facts.map(([name, value]) => (
          <div key={name}>
            <dt>{name}</dt>
            <dd>{value}</dd>
          </div>
        ))}
      </dl>
    </section>
  );
}

export function RecentEvents() {
  const now = useNow(MINUTE);
  return (
    <section className="section">
      <div className="head">
        <h2>Recent events</h2>
        <Link href={address(null, "events")}>All events</Link>
      </div>
      <Block of={useEvents({ type: NOTABLE, limit: 40 })} name="The events">
        {({ events }) => <EventList events={events} now={now} limit={10} empty="No recent events." withCluster />}
      </Block>
    </section>
  );
}
