// The headline of a cluster: the server's, unless this page cannot know whether it is still true.
import type { Fault, Resource } from "../data/resources";
import type { Alerts, ClusterStatus, ClusterSummary, Headline } from "../data/types";
import { parse, secondsSince, since, utc } from "../text/time";
import { UNKNOWN } from "../text/units";

export const unknown = (text: string, impact: string, since: string | null = null): Headline => ({
  text,
  impact,
  tone: "unknown",
  since,
  until: null,
});

// A monitor with pulses evaluates a cluster every minute at least.
const MAX_AGE = 75;

const FAULTS: Record<Fault, string> = {
  silent: "etcd-monitor is not responding.",
  error: "etcd-monitor is returning errors.",
  late: "etcd-monitor is responding too slowly.",
};

export const loading = (cluster: string) => unknown("Loading.", `The state of ${cluster} is not known yet.`);
export const outOfDate = (fault: Fault) => unknown("Status unknown.", FAULTS[fault]);

type Judged = Pick<ClusterSummary, "headline" | "timestamp">;

/**
 * The server judges. This page only knows whether its data is complete and new: without the alerts, nothing looks well.
 * `summary`: of the same cluster, in the list that is requested more often.
 */
export function headlineOf(
  status: ClusterStatus,
  summary: Judged | undefined,
  alerts: Resource<Alerts>,
  now: number,
): Headline {
  const timeOf = (judged: Judged) => parse(judged.timestamp) ?? 0;
  const newest = summary && timeOf(summary) > timeOf(status) ? summary : status;
  const { headline, timestamp } = newest;
  if (status.monitor.pulse_on && (secondsSince(timestamp, now) ?? 0) > MAX_AGE)
    return unknown("Status unknown.", "etcd-monitor has not checked the cluster since {since}.", timestamp);
  if (headline.tone !== "ok" && headline.tone !== "notice") return headline;
  if (alerts.problem) return unknown("Status unknown.", "The alerts could not be loaded.");
  return alerts.data ? headline : loading(status.cluster);
}

export interface Words {
  text: string;
  impact: string;
  /** Both with their times in UTC; undefined if they contain none. */
  inUtc: string | undefined;
}

/** The texts with their times: local, and in UTC for the tooltip. */
export function wordsOf({ text, impact, ...times }: Headline, now: number): Words {
  const fill = (words: string, format: (time: number) => string) =>
    words.replace(/\{(since|until)\}/g, (_, name: "since" | "until") => {
      const time = parse(times[name]);
      return time === undefined ? UNKNOWN : format(time);
    });
  const local = (time: number) => since(time, now);
  const all = `${text} ${impact}`;
  return {
    text: fill(text, local),
    impact: fill(impact, local),
    inUtc: all.includes("{") ? fill(all, utc) : undefined,
  };
}

/** "2/3 prod-eu: One more failure stops the cluster." */
export function pageTitle({ cluster, available, voters }: ClusterStatus, headline: Headline, now: number): string {
  const members = headline.tone === "unknown" ? "" : `${available ?? "?"}/${voters ?? "?"} `;
  return `${members}${cluster}: ${wordsOf(headline, now).text}`;
}
