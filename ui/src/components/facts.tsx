// The tiles of the Overview: up to eight facts of a cluster, each with a second line.
import { address } from "../address";
import type { ClusterStatus, CurrentMetrics, Leader, Member } from "../data/types";
import { restoreText } from "../judge/backup";
import { failedRatio, failedShare, failingText, rejectedRates, rejectedText } from "../judge/failed_requests";
import { datesOf, nextLimit } from "../judge/forecast";
import { type Latency, latencyOf } from "../judge/latency";
import { parse, sameDay, secondsSince, since } from "../text/time";
import { age, milliseconds, percent, size, UNKNOWN } from "../text/units";
import { windowText } from "../text/window";
import { Wait } from "./block";
import { Link } from "./link";

export interface FactSources {
  status: ClusterStatus;
  members: readonly Member[] | undefined;
  leader: Leader | undefined;
  metrics: CurrentMetrics | undefined;
  now: number;
}
interface Fact {
  /** Replaces the usual one. */
  name?: string;
  value: string;
  more: string;
  title?: string;
  href?: string;
}

function leaderFact({ status, leader, now }: FactSources): Fact | null {
  const from = parse(leader?.since);
  const more = !leader ? "" : from === undefined ? "elected before monitoring started" : `since ${since(from, now)}`;
  return status.leader ? { value: status.leader, more } : null;
}

function electionsFact({ leader, now }: FactSources): Fact | null {
  if (!leader) return null;
  // The history lacks the first election if the monitor started while there was no leader.
  const seen = leader.history.length === 0 && leader.since ? [{ at: leader.since, reason: null }] : leader.history;
  const today = seen.filter((each) => sameDay(parse(each.at) ?? 0, now)).length;
  const last = seen.at(-1);
  if (!last) return { value: "none", more: "since monitoring started" };
  const reason = last.reason ? `, ${last.reason}` : "";
  const more = `last ${age(secondsSince(last.at, now))} ago${reason}`;
  // The monitor may have started today, and it keeps only the last elections.
  const isCut = today > 0 && today === leader.history.length && leader.changes > today;
  return { value: `${today}${isCut ? "+" : ""} seen today`, more };
}

function databaseFact({ metrics }: FactSources): Fact | null {
  const share = percent(metrics?.db_size, metrics?.db_quota);
  if (share === UNKNOWN) return null;
  const next = nextLimit(metrics);
  // "Not full within 2 days" would suggest that it is full after them.
  const limit = next?.forecast.earliest ? next : undefined;
  return {
    value: `${share} of quota`,
    more: limit ? limit.name + limit.forecast.text : `${size(metrics?.db_size)} of ${size(metrics?.db_quota)}`,
    title: datesOf(limit?.forecast),
  };
}

function latencyFact({ metrics }: FactSources): Fact | null {
  if (!metrics) return null;
  const [read, write] = [latencyOf(metrics, "read"), latencyOf(metrics, "write")];
  const known = [read, write].filter((each) => each !== undefined);
  if (known.length === 0) return null;
  const both = (text: (latency: Latency) => string) => [...new Set(known.map(text))].join(" / ");
  const quantiles = both(({ name }) => name);
  const why = known.some(({ name }) => name === "median") ? "; too few samples for p99" : "";
  const { sources, windows } = metrics;
  return {
    name: !write ? "Read latency" : !read ? "Write latency" : undefined,
    value: `${known.map(({ seconds }) => milliseconds(seconds)).join(" / ")} ms`,
    more: [quantiles, both(({ source }) => source), both(({ metric }) => windowText(metric, windows))].join(", "),
    title: `reads: ${sources.read_latency ?? "unknown"}; writes: ${sources.write_latency ?? "unknown"}${why}`,
  };
}

function failuresFact({ metrics }: FactSources): Fact | null {
  if (!metrics) return null;
  const [failed, rejected] = [failedShare(failedRatio(metrics)), failedShare(metrics.rejected_ratio)];
  if (metrics.rejections_matter === false) {
    const more = [failingText(metrics), windowText("error_ratio", metrics.windows)].filter(Boolean).join(", ");
    return failed === UNKNOWN ? null : { name: "Failed requests", value: failed, more };
  }
  if (failed === UNKNOWN && rejected === UNKNOWN) return null;
  const which = metrics.error_ratio ? failingText(metrics) : rejectedText(metrics) || failingText(metrics);
  return {
    value: `${failed} / ${rejected}`,
    more: [which, windowText("error_ratio", metrics.windows)].filter(Boolean).join(", "),
    title: ["Rejected: wrong password, expired token, missing permission or compacted revision."]
      .concat(rejectedRates(metrics))
      .join("\n"),
  };
}

function versionsFact({ status, members = [] }: FactSources): Fact | null {
  const { version_min: least, version_max: most } = status;
  if (least === null) return null;
  if (least !== most) return { value: `${least} – ${most}`, more: "mixed versions" };
  const known = members.filter(({ version }) => version !== null).length;
  const more = known === 0 ? "" : known === members.length ? "all members" : `${known} of ${members.length} members`;
  return { value: least, more };
}

function backupFact({ status, now }: FactSources): Fact | null {
  const { last, source, trouble, verification } = status.backup;
  const href = address(status.cluster, "backups");
  if (last === null) return trouble ? { value: "none", more: trouble, href } : null;
  const title = [source, verification].filter(Boolean).join(", ");
  return { value: `${age(secondsSince(last, now))} ago`, more: trouble ?? restoreText(status.backup), title, href };
}

function certificatesFact({ members }: FactSources): Fact | null {
  const all = (members ?? []).flatMap((member) =>
    member.certificates.map((each) => ({ ...each, member: member.name })),
  );
  const first = all.sort((a, b) => a.days_left - b.days_left)[0];
  if (!first) return null;
  return {
    value: `${Math.floor(first.days_left)} days`,
    more: `${first.member}, ${first.where}`,
  };
}

const FACTS: readonly [string, (sources: FactSources) => Fact | null][] = [
  ["Leader", leaderFact],
  ["Elections", electionsFact],
  ["Database", databaseFact],
  ["Read / write latency", latencyFact],
  ["Failed / rejected requests", failuresFact],
  ["Versions", versionsFact],
  ["Backup", backupFact],
  ["Certificates", certificatesFact],
];

/** The names of the facts before their values are known. */
export const NoFacts = () => (
  <dl className="facts">
    {FACTS.map(([name]) => (
      <div key={name}>
        <dt>{name}</dt>
        <dd>
          <Wait />
        </dd>
        <dd />
      </div>
    ))}
  </dl>
);

/** A fact without a value has no tile. */
export function Facts(sources: FactSources) {
  return (
    <dl className="facts">
      {FACTS.map(([name, factOf]) => {
        const fact = factOf(sources);
        if (!fact) return null;
        const { value, more, title, href } = fact;
        return (
          <div key={name} title={title}>
            <dt>{fact.name ?? name}</dt>
            <dd>
              {href ? (
                <Link className="quiet" href={href}>
                  {value}
                </Link>
              ) : (
                value
              )}
            </dd>
            <dd>{more}</dd>
          </div>
        );
      })}
    </dl>
  );
}
