// The matchers of a silence, as the API takes them (`rule=FsyncSlow`), and the words for what silences mute.
import type { Alert, Silence } from "../data/types";
import { parse, since } from "../text/time";
import { count, list, UNKNOWN } from "../text/units";
import { seriousOf } from "./severity";

function matcher(name: string, value: string, operator = "="): string {
  if (/^[\w.:/-]+$/.test(value)) return `${name}${operator}${value}`;
  const escaped = value.replace(/[\\"]/g, "\\$&").replaceAll("\n", "\\n");
  return `${name}${operator}"${escaped}"`;
}

export type Label = "rule" | "cluster" | "subject";

/** Replaces the matchers of a label; an empty value matches all. */
export const withLabel = (matchers: readonly string[], label: Label, value: string): string[] => [
  ...matchers.filter((each) => /^\w+/.exec(each)?.[0] !== label),
  ...matchersOf({ [label]: value }),
];

/** With all labels of an alert, they match that alert alone. */
export function matchersOf({ rule, cluster, subject }: Partial<Pick<Alert, Label>>): string[] {
  return Object.entries({ rule, cluster, subject }).flatMap(([name, value]) => (value ? [matcher(name, value)] : []));
}

function anyOf(label: Label, values: readonly string[]): string[] {
  if (values.length === 1) return matchersOf({ [label]: values[0] });
  return [matcher(label, values.map((value) => value.replace(/[\\^$.*+?()[\]{}|]/g, "\\$&")).join("|"), "=~")];
}

/**
 * The matchers of each silence that these alerts of one cluster need. One silence for all of their rules and members
 * would also mute other pairs of them, such as the death of a member that is only slow now.
 */
export function silencesOf(alerts: readonly Pick<Alert, Label>[]): string[][] {
  const bySubjects = new Map<string, { rules: string[]; subjects: string[] }>();
  for (const rule of new Set(alerts.map((alert) => alert.rule))) {
    const subjects = alerts.flatMap((alert) => (alert.rule === rule ? [alert.subject] : [])).sort();
    const key = JSON.stringify(subjects);
    bySubjects.set(key, { rules: [...(bySubjects.get(key)?.rules ?? []), rule], subjects });
  }
  const cluster = matchersOf({ cluster: alerts[0]?.cluster ?? "" });
  return [...bySubjects.values()].map(({ rules, subjects }) => [
    ...anyOf("rule", rules),
    ...cluster,
    ...anyOf("subject", subjects),
  ]);
}

/** Also true if the browser cannot read the matcher: its regular expressions differ from the monitor's. */
function allowsCluster(text: string, cluster: string): boolean {
  const [, operator, quoted] = /^cluster(=~|!~|!=|=)(".*")$/.exec(text) ?? [];
  if (!operator || !quoted) return true;
  try {
    const value: string = JSON.parse(quoted);
    const matches = operator.endsWith("~") ? new RegExp(`^(?:${value})$`).test(cluster) : value === cluster;
    return matches !== operator.startsWith("!");
  } catch {
    return true;
  }
}

const canMute = ({ matchers }: Silence, cluster: string) => matchers.every((each) => allowsCluster(each, cluster));

const STATES: readonly Silence["state"][] = ["active", "pending", "expired"];

/** The silences of a cluster, or of all: the active ones first, then the pending ones, then the last to have ended. */
export function listedSilences(cluster: string | null, silences: readonly Silence[]): Silence[] {
  const time = (each: Silence) => (each.state === "expired" ? -Date.parse(each.ends_at) : Date.parse(each.starts_at));
  return silences
    .filter((each) => cluster === null || canMute(each, cluster))
    .sort((a, b) => STATES.indexOf(a.state) - STATES.indexOf(b.state) || time(a) - time(b));
}

/** The active silences that can mute alerts of this cluster. */
export const activeOn = (cluster: string, silences: readonly Silence[]): Silence[] =>
  silences.filter((each) => each.state === "active" && canMute(each, cluster));

/** "Silenced by ann until 15:05", when the first of their silences ends. Undefined if one of the alerts is still sent. */
export function silencedText(alerts: readonly Alert[], silences: readonly Silence[], now: number): string | undefined {
  const serious = seriousOf(alerts);
  const judged = serious.length > 0 ? serious : alerts.filter((alert) => alert.state === "firing");
  const used = silences.filter(({ id }) => judged.some((alert) => alert.muted_by === `silence ${id}`));
  if (used.length === 0 || judged.some((alert) => !alert.muted_by)) return undefined;
  const people = [...new Set(used.flatMap((silence) => silence.created_by ?? []))];
  const end = Math.min(...used.map((silence) => parse(silence.ends_at) ?? now));
  return `Silenced${people.length > 0 ? ` by ${list(people)}` : ""} until ${since(end, now)}`;
}

/** "2 of 3 alerts". `matched` are ids, and may be newer than `firing` or include other clusters. */
export function matchText(matched: readonly string[] | undefined, firing: readonly Alert[] | undefined): string {
  if (!matched) return UNKNOWN;
  const ids = new Set(firing?.map((alert) => alert.id));
  return firing && matched.every((id) => ids.has(id))
    ? `${matched.length} of ${count(ids.size, "alert")}`
    : count(matched.length, "alert");
}

/** An alert that only waits to resolve needs no confirmation. */
export const mutesCritical = (matched: readonly string[], firing: readonly Alert[]): boolean =>
  firing.some((alert) => alert.severity === "critical" && !alert.problem_ended_at && matched.includes(alert.id));
