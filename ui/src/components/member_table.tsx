// One row for each member.
import { memo } from "react";
import { address } from "../address";
import { useNow } from "../data/page";
import type { CurrentMetrics, Member, Members, Severity } from "../data/types";
import { databaseOf } from "../judge/current";
import { probeQuantileOf, type Quantile } from "../judge/latency";
import { exceededBy } from "../judge/limits";
import { byName, memberState, membersAt, nameOf } from "../judge/member";
import { integer, milliseconds, number, size, UNKNOWN } from "../text/units";
import { withWindow } from "../text/window";
import { AboveLimit } from "./above_limit";
import { Wait } from "./block";
import { DatabaseBar } from "./database_bar";
import { Figures } from "./figures";
import { Link } from "./link";
import { Sign } from "./sign";

interface Props {
  cluster: string;
  answer: Members;
  metrics: CurrentMetrics | undefined;
  alertsAreKnown: boolean;
}

const headingsOf = (reads: Quantile): [name: string, unit: string, metric?: string][] => [
  ["Lag", "entries"],
  [`Read probe ${reads.name}`, "ms", reads.metric],
  ["WAL fsync p99", "ms", "wal_fsync_p99_seconds"],
  ["Commit p99", "ms", "backend_commit_p99_seconds"],
  ["Peer p99", "ms", "peer_rtt_p99_seconds"],
  ["CPU", "cores", "cpu_cores"],
  ["Memory", "GB"],
];

const readsOf = (metrics: CurrentMetrics | undefined) =>
  probeQuantileOf(metrics?.totals, metrics?.members.map((member) => member.metrics) ?? []);
const HEADINGS = headingsOf(readsOf(undefined));

interface HeadProps {
  quota: number | "differs" | null | undefined;
  metrics?: CurrentMetrics | undefined;
  hasTls?: boolean;
}

function Head({ quota, metrics, hasTls = false }: HeadProps) {
  return (
    <thead>
      <tr>
        <th>Member</th>
        <th>Role</th>
        <th>State</th>
        <th>Version</th>
        <th>Database {quota === "differs" ? "(quotas differ)" : quota ? `(quota ${size(quota)})` : ""}</th>
        {headingsOf(readsOf(metrics)).map(([name, unit, metric = ""]) => (
          <th key={name} className="num">
            {name}
            <br />
            {withWindow(unit, metric, metrics?.windows)}
          </th>
        ))}
        {hasTls && (
          <th className="num">
            Certificate
            <br />
            days left
          </th>
        )}
      </tr>
    </thead>
  );
}

/** The table before the members are known. */
export const NoMembers = () => (
  <table className="members">
    <Head quota={null} />
    <tbody>
      {["1", "2", "3"].map((row) => (
        <tr key={row}>
          {["long", "", "long", "", "long"].map((width, index) => (
            <td key={`${index}`}>
              <Wait width={width} />
            </td>
          ))}
          {HEADINGS.map(([name]) => (
            <td key={name} className="num">
              <Wait width="short" />
            </td>
          ))}
        </tr>
      ))}
    </tbody>
  </table>
);

export const MemberTable = memo(function MemberTable({ answer, ...common }: Props) {
  const now = useNow();
  const members = membersAt(answer, now);
  const hasTls = members.some((member) => member.certificates.length > 0);
  const [quota, ...otherQuotas] = new Set(members.flatMap((member) => member.db_quota ?? []));
  return (
    <table className="members">
      <Head quota={otherQuotas.length > 0 ? "differs" : quota} metrics={common.metrics} hasTls={hasTls} />
      <tbody>
        {byName(members).map((member) => (
          <Row key={member.id_hex ?? member.name} {...common} {...{ member, hasTls, now }} />
        ))}
      </tbody>
    </table>
  );
});

type RowProps = Omit<Props, "answer"> & { member: Member; hasTls: boolean; now: number };

/** For values that are not metrics. */
const alerted = (severity: Severity | null) => (severity ? { severity, text: `${severity} threshold` } : undefined);

function Row({ cluster, member, metrics, alertsAreKnown, hasTls, now }: RowProps) {
  const measured = metrics?.members.find((each) => each.id_hex === member.id_hex);
  const values = measured?.metrics ?? {};
  const state = memberState(member, alertsAreKnown, now);
  const stateText = <Figures text={state.text} />;
  const days = member.certificates.map((each) => each.days_left);
  const name = nameOf(member);
  const database = databaseOf(member, values);
  const above = (metric: string) => exceededBy(measured, metric);
  const latency = (metric: string) => [milliseconds(values[metric]), above(metric)] as const;
  const numbers = [
    [integer(member.lag), alerted(member.display.lag_severity)],
    // The limit is on the median, and no higher percentile is below that.
    [milliseconds(values[readsOf(metrics).metric]), above("probe_read_p50_seconds")],
    latency("wal_fsync_p99_seconds"),
    latency("backend_commit_p99_seconds"),
    latency("peer_rtt_p99_seconds"),
    [number(values.cpu_cores), undefined],
    [number(values.resident_memory_bytes == null ? null : values.resident_memory_bytes / 1e9), undefined],
  ] as const;
  return (
    <tr className={state.fault ? `tint-${state.tone}` : undefined}>
      <td>
        <Sign tone={state.tone} />
        <Link href={address(cluster, "members", member.id_hex ?? "")} data-row>
          <b>{name}</b>
        </Link>{" "}
        <span className="muted mono">{member.id_hex}</span>
      </td>
      <td>{member.role === "leader" ? <b>leader</b> : member.role}</td>
      <td className={state.isPast ? "muted" : undefined}>
        {state.fault ? <b className={state.tone}>{stateText}</b> : stateText}
      </td>
      <td>{member.version ?? UNKNOWN}</td>
      <td>
        <DatabaseBar {...database} />
        <AboveLimit limit={above("db_size_bytes")}>{size(database.size)}</AboveLimit>
        {!member.responds && database.size !== null && <div className="muted">last known</div>}
      </td>
      {numbers.map(([text, limit], index) => (
        <td key={HEADINGS[index]?.[0]} className="num">
          {member.responds ? <AboveLimit limit={limit}>{text}</AboveLimit> : UNKNOWN}
        </td>
      ))}
      {hasTls && (
        <td className="num">
          <AboveLimit limit={alerted(member.display.certificate_severity)}>
            {days.length > 0 ? Math.floor(Math.min(...days)) : UNKNOWN}
          </AboveLimit>
        </td>
      )}
    </tr>
  );
}
