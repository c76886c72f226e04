// All clusters: those with problems as rows, the healthy ones as a field of quorum bars.
import { type KeyboardEvent, memo, useMemo, useState } from "react";
import { address, go, setParameters, useView } from "../address";
import { Age } from "../components/age";
import { useGrowing } from "../components/growing";
import { useHeldOrder } from "../components/held_order";
import { InfoAlerts } from "../components/info_alerts";
import { Link } from "../components/link";
import { Monitors } from "../components/monitors";
import { Name } from "../components/name";
import { Pick } from "../components/pick";
import { QuorumBar, quorumOf } from "../components/quorum_bar";
import { Rows } from "../components/rows";
import { Sign, toneOf } from "../components/sign";
import { usePageTitle } from "../components/title";
import { useOpenIncidents } from "../data/incidents";
import { MINUTE, useNow } from "../data/page";
import { useSilenced } from "../data/silences";
import { useAlertsAreKnown, useAllAlerts } from "../data/stream";
import type { ClusterSummary, Headline } from "../data/types";
import { CONDITIONS, fleetOf, type Order, shownTone, versionOf } from "../judge/fleet";
import { wordsOf } from "../judge/headline";
import { peopleByCluster } from "../judge/incidents";
import type { Tone } from "../judge/member";
import { count, integer, UNKNOWN } from "../text/units";
import { ClusterCard, RecentEvents } from "./clusters/cards";

// More clusters are a table of problems and a field of healthy ones.
const MAX_CARDS = 12;

const isFound = (cluster: ClusterSummary, people: string | undefined, text: string) =>
  [cluster.name, cluster.leader, versionOf(cluster), cluster.headline.text, cluster.headline.impact, people].some(
    (each) => each?.toLowerCase().includes(text),
  );

interface RowProps {
  cluster: ClusterSummary;
  /** What the user searches for. */
  text: string;
}

/** A cluster that is not healthy. */
const Problem = memo(function Problem({ cluster, people, text }: RowProps & { people: string | undefined }) {
  const { headline } = cluster;
  const words = wordsOf(headline, useNow(MINUTE));
  const silenced = useSilenced(cluster.name);
  return (
    <tr>
      <td className={CONDITIONS[headline.tone]}>
        <Sign tone={toneOf(headline.tone)} />
        <QuorumBar quorum={quorumOf(cluster)} />
      </td>
      <td>
        <Link href={address(cluster.name)} data-row>
          <b>
            <Name text={cluster.name} found={text} />
          </b>
        </Link>
      </td>
      <td className="wrap" title={words.inUtc}>
        <b>{words.text}</b> {words.impact}
        {silenced && <span className="second"> {silenced}.</span>}
      </td>
      <td className="num">{cluster.has_quorum === false ? UNKNOWN : integer(cluster.failures_tolerated)}</td>
      <td className="num">
        <Age since={headline.since} />
      </td>
      <td>{people ?? UNKNOWN}</td>
      <td>{cluster.leader ?? UNKNOWN}</td>
      <td>{versionOf(cluster)}</td>
    </tr>
  );
});

const Healthy = memo(function Healthy({ cluster, text }: RowProps) {
  return (
    <Link href={address(cluster.name)} data-row>
      <i>
        <QuorumBar quorum={quorumOf(cluster)} size="tiny" />
      </i>
      <Name text={cluster.name} room={14} found={text} />
    </Link>
  );
});

interface FieldProps {
  clusters: readonly ClusterSummary[];
  text: string;
  /** The alerts are known. */
  areKnown: boolean;
}

function HealthyField({ clusters, text, areKnown }: FieldProps) {
  const { shown, end } = useGrowing<ClusterSummary, HTMLDivElement>(clusters, 400);
  // On a phone, hundreds of healthy clusters would hide the end of the page.
  const [open, setOpen] = useState(false);
  const all = count(clusters.length, "cluster");
  return (
    <section className="section">
      <h2>
        {areKnown ? "Healthy" : "Unknown"}{" "}
        <small>{areKnown ? `${all}, by name` : `${all} whose alerts are unknown`}</small>
      </h2>
      {!open && text === "" && (
        <button type="button" className="phone" onClick={() => setOpen(true)}>
          Show {all}
        </button>
      )}
      <div className={["field", areKnown ? "" : "unsure", open || text ? "open" : "", text ? "found" : ""].join(" ")}>
        {shown.map((cluster) => (
          <Healthy key={cluster.name} cluster={cluster} text={text} />
        ))}
      </div>
      <div ref={end} />
    </section>
  );
}

const nameOf = (cluster: ClusterSummary) => cluster.name;

const TALLY: [Tone, string][] = [
  ["crit", "critical"],
  ["unknown", "unknown"],
  ["warn", "with warnings"],
  ["ok", "healthy"],
];

function Tally({ tones }: { tones: readonly Headline["tone"][] }) {
  const number = (tone: Tone) => tones.filter((each) => toneOf(each) === tone).length;
  return (
    <h1 className="tally">
      {TALLY.filter(([tone]) => number(tone) > 0).map(([tone, text]) => (
        <span key={tone} className={tone}>
          <b>{number(tone)}</b> {text}
        </span>
      ))}
    </h1>
  );
}

const ORDERS: { value: Order; text: string }[] = [
  { value: "worst", text: "Worst first" },
  { value: "name", text: "By name" },
];

export function Clusters({ clusters }: { clusters: ClusterSummary[] }) {
  const alerts = useAllAlerts().data;
  const areKnown = useAlertsAreKnown();
  const incidents = useOpenIncidents().data?.incidents;
  const people = useMemo(() => peopleByCluster(incidents ?? []), [incidents]);
  const [typed, setText] = useState("");
  const text = typed.trim();
  const order = useView().parameters.get("sort") === "name" ? "name" : "worst";
  const sorted = useMemo(() => fleetOf(clusters, order), [clusters, order]);
  const found =
    text === "" ? sorted : sorted.filter((each) => isFound(each, people.get(each.name), text.toLowerCase()));
  const isHealthy = ({ headline }: ClusterSummary) => headline.tone === "ok";
  const isFew = clusters.length <= MAX_CARDS;
  const listed = useHeldOrder(isFew ? found : found.filter((cluster) => !isHealthy(cluster)), nameOf);
  const healthy = found.filter(isHealthy);
  const tones = clusters.map((each) => shownTone(each, areKnown));
  const critical = tones.filter((tone) => tone === "critical").length;
  const all = count(clusters.length, "cluster");
  usePageTitle(
    critical > 0
      ? `${critical} of ${all}: critical`
      : `${tones.filter((tone) => tone === "ok").length} of ${all}: healthy`,
  );
  if (clusters.length === 0)
    return <p className="section">No clusters are configured, or your roles do not allow you to see any.</p>;
  const press = (event: KeyboardEvent) => {
    const first = listed.shown[0] ?? healthy[0];
    if (event.key === "Escape") setText("");
    if (event.key === "Enter" && text !== "" && first) go(address(first.name));
  };
  return (
    <>
      <section className="headline">
        {text === "" ? (
          <Tally tones={tones} />
        ) : (
          <h1 className="tally" aria-live="polite">
            <span>
              <b>{found.length}</b> of {all} {found.length === 1 ? "matches" : "match"}
            </span>
          </h1>
        )}
        <div className="search">
          <Pick
            label="Order"
            choices={ORDERS}
            value={order}
            onPick={(value) => setParameters({ sort: value === "worst" ? null : value }, true)}
          />
          <input
            className="find"
            data-key="/"
            value={typed}
            onChange={(event) => setText(event.target.value)}
            onKeyDown={press}
            placeholder="Find a cluster, leader or version"
            aria-label="Find a cluster"
          />
        </div>
      </section>
      {isFew && (
        <div className="cards" {...listed.handlers}>
          {listed.shown.map((cluster) => (
            <ClusterCard key={cluster.name} cluster={cluster} areKnown={areKnown} people={people.get(cluster.name)} />
          ))}
        </div>
      )}
      {!isFew && listed.shown.length > 0 && (
        <table className="worst" {...listed.handlers}>
          <thead>
            <tr>
              <th>Quorum</th>
              <th>Cluster</th>
              <th>Problem</th>
              <th className="num">Failures tolerated</th>
              <th className="num">Duration</th>
              <th>Acknowledged by</th>
              <th>Leader</th>
              <th>Version</th>
            </tr>
          </thead>
          <Rows rows={listed.shown} columns={8} height={29} keyOf={nameOf}>
            {(cluster) => <Problem cluster={cluster} people={people.get(cluster.name)} text={text} />}
          </Rows>
        </table>
      )}
      <InfoAlerts cluster={null} alerts={alerts} />
      <Monitors />
      {isFew ? (
        <RecentEvents />
      ) : (
        healthy.length > 0 && <HealthyField clusters={healthy} text={text} areKnown={areKnown} />
      )}
    </>
  );
}
