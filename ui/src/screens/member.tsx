// One member: its answers, raft, database and clients, and its last six hours beside the others.
import { type ReactNode, useMemo } from "react";
import { address } from "../address";
import { Axis, MarkLabels } from "../charts/axis";
import { useLimitedScale } from "../charts/limited_scale";
import { CHARTS, type Chart, metricsOf, readChart } from "../charts/metrics";
import { Plot } from "../charts/plot";
import type { Point, Range } from "../charts/scale";
import { AboveLimit } from "../components/above_limit";
import { Block } from "../components/block";
import { ChartName } from "../components/chart_name";
import { ChartState } from "../components/chart_state";
import { ChartValue } from "../components/chart_value";
import { DatabaseBar } from "../components/database_bar";
import { HistoryNote } from "../components/history_note";
import { InfoAlerts } from "../components/info_alerts";
import { Link } from "../components/link";
import { MoveLeader } from "../components/move_leader";
import { Prose } from "../components/prose";
import { ROLE_METRICS, RoleStrip } from "../components/role_strip";
import { RuleTag } from "../components/rule_tag";
import { Sign } from "../components/sign";
import { usePageTitle } from "../components/title";
import { useAlerts, useCurrentMetrics, useEvents, useMembers, usePeers, useStatus } from "../data/cluster";
import { HOUR, useFittedWindow, useHistory, type Window } from "../data/history";
import { useConnection, useNow } from "../data/page";
import type { CurrentMetrics, Member, Members, Peers } from "../data/types";
import { currentOf, databaseOf } from "../judge/current";
import { MARKED, type Mark, marksOf } from "../judge/events";
import { probeQuantileOf } from "../judge/latency";
import { exceededBy, type Threshold } from "../judge/limits";
import { byName, isDown, memberState, membersAt, nameOf, predicateOf, stateText } from "../judge/member";
import { sentence } from "../text/sentence";
import { date, parse, secondsSince, since } from "../text/time";
import { age, count, digits, integer, percent, size, UNKNOWN } from "../text/units";
import { type Windows, windowText } from "../text/window";

type Pair = [string, ReactNode];
type Measured = CurrentMetrics["members"][number];
type Answer = Member["last_pulse"];

function Pairs({ title, pairs }: { title: string; pairs: Pair[] }) {
  return (
    <>
      <h2>{title}</h2>
      <dl className="pairs line">
        {pairs.map(([name, value]) => (
          <div key={name}>
            <dt>{name}</dt>
            <dd>{value}</dd>
          </div>
        ))}
      </dl>
    </>
  );
}

function answerText(answer: Answer, now: number): string {
  if (!answer) return UNKNOWN;
  const when = `${age(secondsSince(answer.at, now))} ago`;
  return answer.ok ? `${digits(answer.rtt_ms, 2)} ms, ${when}` : `failed ${when}: ${answer.error ?? ""}`;
}

function linkText(member: Member, peers: Peers | undefined): string {
  const row = peers?.matrix.find((each) => each.id_hex === member.id_hex);
  const others = byName(row?.peers.filter((peer) => peer.state !== "self") ?? []);
  const texts = others.map(
    (peer) => `${peer.name} ${peer.rtt_ms === null ? peer.state : `${digits(peer.rtt_ms, 2)} ms`}`,
  );
  return texts.join(", ") || UNKNOWN;
}

function Details({
  member,
  measured,
  peers,
  now,
}: {
  member: Member;
  measured: Measured | undefined;
  peers: Peers | undefined;
  now: number;
}) {
  const values = measured?.metrics ?? {};
  const database = databaseOf(member, values);
  const unused = database.size !== null && database.used !== null ? database.size - database.used : null;
  const growth = values.db_growth_bytes_per_second;
  const slow = values.slow_watchers === 0 ? "none slow" : `${integer(values.slow_watchers)} slow`;
  // A connection is "down" since the monitor's last start or attempt, which is not when the member went down.
  const connected = member.link.state === "up" ? parse(member.link.since) : undefined;
  const connection = `${member.link.state}${connected === undefined ? "" : ` since ${since(connected, now)}`}`;
  const stale = member.responds ? "" : ", when it last responded";
  const scrape = member.metrics_ok
    ? `${size(values.scrape_size_bytes)}, ${age(member.metrics_age_seconds)} ago`
    : (member.metrics_error ?? UNKNOWN);
  return (
    <div>
      <Pairs
        title="Health checks"
        pairs={[
          ["Status", answerText(member.last_pulse, now)],
          ["Linearizable read", answerText(member.reads.linearizable, now)],
          ["Serializable read", answerText(member.reads.serializable, now)],
          ["/metrics", scrape],
          ["Connection", `${connection}, ${count(member.link.connects, "connection")} so far`],
        ]}
      />
      <Pairs
        title={`Raft${stale}`}
        pairs={[
          ["Term", integer(member.raft_term)],
          ["Index", integer(member.raft_index)],
          ["Applied index", `${integer(member.raft_applied_index)}${member.lag ? `, ${member.lag} behind` : ""}`],
          ["Revision", integer(member.revision)],
          ["Peer links", linkText(member, peers)],
          ["Recent restarts", member.restarts_15m === 0 ? "none seen" : `${member.restarts_15m} in 15 min`],
        ]}
      />
      <Pairs
        title={`Database${stale}`}
        pairs={[
          [
            "File size",
            <>
              <DatabaseBar {...database} />
              <AboveLimit limit={exceededBy(measured, "db_size_bytes")}>{size(database.size)}</AboveLimit> of{" "}
              {size(database.quota)}
            </>,
          ],
          ["In use", `${size(database.used)}; ${percent(unused, database.size)} free pages`],
          ["Growth", growth == null ? UNKNOWN : `${size(growth * 3600, 2)} per hour`],
          ["Keys", integer(values.keys)],
          [
            "Disk",
            values.disk_free_bytes === null
              ? "needs node_exporter"
              : `${size(values.disk_free_bytes)} free of ${size(values.disk_total_bytes)}`,
          ],
        ]}
      />
      <Pairs
        title="Clients"
        pairs={[
          [
            "Connected clients",
            values.client_connections == null ? UNKNOWN : `${integer(values.client_connections)} (estimate)`,
          ],
          ["Open streams", integer(values.open_streams)],
          ["Watchers", values.watchers == null ? UNKNOWN : `${integer(values.watchers)}, ${slow}`],
          ["Leases", integer(values.leases)],
          [
            "File descriptors",
            <>
              <AboveLimit limit={exceededBy(measured, "open_fds")}>{integer(values.open_fds)}</AboveLimit> of{" "}
              {integer(values.max_fds)}
            </>,
          ],
        ]}
      />
      {member.certificates.length > 0 && (
        <Pairs
          title="Certificates"
          pairs={member.certificates.map(
            (each): Pair => [
              each.where,
              `${Math.floor(each.days_left)} days left, until ${each.not_after ? date(Date.parse(each.not_after)) : UNKNOWN}; ${each.issuer}`,
            ],
          )}
        />
      )}
    </div>
  );
}

const LONGEST = { length: 6 * HOUR, end: null };
const MEDIAN_READS = readChart("p50");
const SHOWN: Chart[] = [CHARTS.fsync, CHARTS.commit, CHARTS.reads, CHARTS.behind, CHARTS.cpu, CHARTS.memory];
const GROUP = [...ROLE_METRICS, ...metricsOf([...SHOWN, MEDIAN_READS])];

interface StripProps {
  cluster: string;
  id: string;
  name: string;
  window: Window;
  range: Range;
  marks: readonly Mark[];
  chart: Chart;
  value: ReturnType<typeof currentOf>;
  limit: Threshold | undefined;
  windows: Windows | undefined;
}

function Strip({ chart, value, limit, cluster, id, name, range, marks, window, windows }: StripProps) {
  const history = useHistory(cluster, chart.metric, window, null, GROUP);
  const lines = useMemo(() => {
    const scaled = [...history.members].map(([member, points]) => ({
      name: member === id ? name : member,
      tone: member === id ? "" : "soft",
      points: points.map(([at, each]): Point => [at, each * chart.factor]),
    }));
    // The member's own line lies on top.
    return scaled.sort((a, b) => b.tone.length - a.tone.length);
  }, [history, id, name, chart]);
  const own = useMemo(() => lines.filter((line) => line.tone === ""), [lines]);
  const { scale, limits } = useLimitedScale(cluster, chart, lines);
  return (
    <>
      <div>
        <ChartName name={chart.name} unit={chart.unit} lines={own} text={chart.text}>
          <b>{chart.name}</b>
          <span className="muted">
            <ChartValue {...{ chart, value, limit }} /> {typeof value === "number" && chart.unit}
          </span>
          <span className="muted window">{typeof value === "number" && windowText(chart.metric, windows)}</span>
        </ChartName>
      </div>
      <Plot {...{ range, marks, scale, lines, limits }} gap={history.gap} tick={chart.tick} />
    </>
  );
}

function Charts({
  metrics,
  ...common
}: Pick<StripProps, "cluster" | "id" | "name"> & { metrics: CurrentMetrics | undefined }) {
  const now = useNow(10_000);
  const window = useFittedWindow(common.cluster, LONGEST, GROUP);
  const measured = metrics?.members.find((each) => each.id_hex === common.id);
  const events = useEvents({ cluster: common.cluster, from: "6h", type: MARKED, limit: 50 }).data?.events;
  const marks = useMemo(() => marksOf(events ?? []), [events]);
  const up = useHistory(common.cluster, "up", window, null, GROUP);
  const hasOnlyMedian = probeQuantileOf(metrics?.totals, [measured?.metrics ?? {}]).name === "median";
  const charts = SHOWN.map((chart) => (chart === CHARTS.reads && hasOnlyMedian ? MEDIAN_READS : chart));
  const { length } = window;
  const range = useMemo(() => ({ from: now - length, to: now }), [now, length]);
  return (
    <div className="grow member-charts">
      <div className="head">
        <h2>Last {length < 2 * HOUR ? `${length / 60_000} minutes` : "6 hours"}</h2>
        <ChartState of={up}>{`highlighted: ${common.name} · grey: other members`}</ChartState>
        <Link className="push" href={`${address(common.cluster, "metrics")}?from=${length / 1000}s`}>
          Compare members
        </Link>
      </div>
      <div className="strips">
        <div className="who muted">Events</div>
        <MarkLabels marks={marks} range={range} />
        <RoleStrip cluster={common.cluster} id={common.id} label="Role" group={GROUP} {...{ window, range, marks }} />
      </div>
      <div className="strips tall six">
        {charts.map((chart) => (
          <Strip
            key={chart.metric}
            {...common}
            {...{ chart, window, range, marks }}
            value={currentOf(chart.metric, measured)}
            limit={exceededBy(measured, chart.metric)}
            windows={metrics?.windows}
          />
        ))}
      </div>
      <div className="strips">
        <div />
        <Axis range={range} />
      </div>
      <HistoryNote />
    </div>
  );
}

function Content({ members, id }: { members: Members; id: string }) {
  const { cluster } = members;
  const now = useNow();
  const metrics = useCurrentMetrics(cluster).data;
  const peers = usePeers(cluster).data;
  const status = useStatus(cluster).data;
  const answer = useAlerts(cluster);
  const { live } = useConnection();
  const alerts = answer.problem || !live ? undefined : answer.data?.alerts;
  const member = membersAt(members, now).find((each) => each.id_hex === id || each.name === id);
  usePageTitle(`${member?.name ?? id} · ${cluster}`);
  if (!member) return <p className="section">Member {id} not found in this cluster.</p>;
  const measured = metrics?.members.find((each) => each.id_hex === member.id_hex);
  const stateOf = (each: Member) => memberState(each, alerts !== undefined, now);
  const state = stateOf(member);
  const finding = status?.verdicts.find(
    ({ member_id_hex: subject, subject: name, severity }) =>
      (subject === member.id_hex || name === member.name) && severity !== "info",
  );
  const own = (alerts ?? []).filter((alert) => alert.subject === member.name);
  const firing = own.filter(
    (alert) => alert.state === "firing" && alert.severity !== "info" && !alert.problem_ended_at,
  );
  // The heading names the finding, so the line below it does not repeat its alert.
  const condition = finding ? stateText(member) : state.text;
  const isSaid = isDown(member) && finding?.check === "MemberUnreachable";
  const role =
    member.role === "leader"
      ? "is the leader"
      : member.role === "learner"
        ? "is a learner"
        : status?.has_leader === false
          ? "has no leader"
          : "is a follower";
  return (
    <>
      <div className="title">
        <div>
          <h1>
            <Sign tone={state.tone} />
            {nameOf(member)}{" "}
            <span>
              {live ? `${predicateOf(member) ?? role}.` : "is in an unknown state."}{" "}
              {live && !isSaid && <Prose text={sentence(finding?.summary)} />}
            </span>
          </h1>
          <p>
            <span className="mono">{member.id_hex}</span> · {condition} · etcd {member.version ?? UNKNOWN} ·{" "}
            {member.endpoint}
            {firing.map((alert) => (
              <span key={alert.id}>
                {" · "}
                <RuleTag alert={alert} /> {age(secondsSince(alert.firing_since, now))}
              </span>
            ))}
            {live && finding && (
              <>
                {" · "}
                <Link href={address(cluster)}>See the next step</Link>
              </>
            )}
          </p>
          <InfoAlerts cluster={cluster} alerts={own} />
          <MoveLeader cluster={cluster} member={member.id_hex} />
        </div>
        <nav className="push people" aria-label="Members">
          {byName(members.members).map((each) => (
            <Link
              key={each.id_hex}
              href={address(cluster, "members", each.id_hex)}
              aria-current={each === member ? "page" : undefined}
            >
              <Sign tone={stateOf(each).tone} />
              {nameOf(each)}
            </Link>
          ))}
        </nav>
      </div>
      <div className="sheet">
        <Details member={member} measured={measured} peers={peers} now={now} />
        <Charts cluster={cluster} id={member.id_hex ?? ""} name={nameOf(member)} metrics={metrics} />
      </div>
    </>
  );
}

export function MemberScreen({ cluster, id }: { cluster: string; id: string }) {
  return (
    <Block of={useMembers(cluster)} quiet>
      {(members) => <Content members={members} id={id} />}
    </Block>
  );
}
