// The matchers of a silence, as the API takes them (`rule=FsyncSlow`), and the words for what silences mute.
import type { Alert, Silence } from "../data/types";
import { parse, since } from "../text/time";
import { count, list, UNKNOWN } from "../text/units";
import { byRank } from "./incidents";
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
 * The matchers that these alerts of one cluster need. Usually that is one set. If its rules fire for different members,
 * one set would also mute other pairs of them, such as the death of a member that is only slow now.
 */
export function silencesOf(alerts: readonly Pick<Alert, Label>[]): string[][] {
  const cluster = alerts[0]?.cluster ?? "";
  const isMember = (subject: string) => subject !== "" && subject !== cluster;
  const subjectsOf = (rules: readonly string[]) =>
    [...new Set(alerts.flatMap(({ rule, subject }) => (rules.includes(rule) ? [subject] : [])))].sort();
  const byMembers = new Map<string, string[]>();
  const membersOf = (rule: string) => subjectsOf([rule]).filter(isMember).join("\n");
  const all = [...new Set(alerts.map((alert) => alert.rule))];
  for (const rule of all) {
    // A rule about the whole cluster has no alerts for members, so it can join any set.
    const key = membersOf(rule) || (all.map(membersOf).find(Boolean) ?? "");
    byMembers.set(key, [...(byMembers.get(key) ?? []), rule]);
  }
  return [...byMembers.values()].map((rules) => [
    ...anyOf("rule", rules),
    ...matchersOf({ cluster }),
    ...anyOf("subject", subjectsOf(rules)),
  ]);
}

/** What a set of matchers selects. An empty list is any value. */
export interface Scope extends Record<Label, string[]> {
  /** The matchers that are more than a list of such names. */
  others: string[];
}

const LITERAL = String.raw`(?:[^\\^$.*+?()[\]{}|]|\\\W)*`;
const NAMES = new RegExp(`^${LITERAL}(?:\\|${LITERAL})*$`);

/** The monitor returns `rule` under its name in Alertmanager, `alertname`. */
export function scopeOf(matchers: readonly string[]): Scope {
  const scope: Scope = { rule: [], cluster: [], subject: [], others: [] };
  for (const text of matchers.map((each) => each.replace(/^alertname\b/, "rule"))) {
    const [, name, operator, written = ""] = /^(rule|cluster|subject)(=~?)(.*)$/s.exec(text) ?? [];
    const value = written.replace(/^"(.*)"$/s, (_, quoted: string) => quoted.replace(/\\(["\\])/g, "$1"));
    const names = name === undefined ? undefined : scope[name as Label];
    if (names?.length !== 0 || value === "" || (operator === "=~" && !NAMES.test(value))) scope.others.push(text);
    else if (operator === "=") names.push(value);
    else
      names.push(
        ...[...`${value}|`.matchAll(/((?:[^\\|]|\\.)*)\|/g)].map(([, each = ""]) => each.replace(/\\(.)/g, "$1")),
      );
  }
  return scope;
}

/** "MemberUnreachable and QuorumAtRisk on m3 in prod" */
export function scopeText({ rule, cluster, subject }: Scope): string {
  const members = subject.filter((each) => each !== "" && !cluster.includes(each));
  const on = members.length > 0 ? ` on ${list(members)}` : "";
  return `${list(rule) || "Alerts"}${on} in ${list(cluster) || "any cluster"}`;
}

/** False if the scope has matchers that only the monitor can evaluate. */
const covers = (scope: Scope, alert: Alert) =>
  scope.others.length === 0 &&
  (["rule", "cluster", "subject"] as const).every((name) => !scope[name].length || scope[name].includes(alert[name]));

/** Those of `alerts` that silencesOf() made these matchers for, the leading one first. */
export function coveredBy(silences: readonly string[][], alerts: readonly Alert[]): Alert[] {
  const scopes = silences.map(scopeOf);
  return alerts.filter((alert) => scopes.some((scope) => covers(scope, alert))).sort(byRank);
}

/** One silence for a person: all that one press of Silence has created. */
export type SilenceGroup = [Silence, ...Silence[]];

export function groupSilences(silences: readonly Silence[]): SilenceGroup[] {
  const groups = new Map<string, SilenceGroup>();
  for (const each of silences) {
    const { state, starts_at, ends_at, created_by, comment, matchers } = each;
    // The parts are ended one after the other.
    const end = state === "expired" ? null : ends_at;
    const key = JSON.stringify([starts_at, end, created_by, comment, scopeOf(matchers).cluster]);
    groups.set(key, [...(groups.get(key) ?? []), each]);
  }
  return [...groups.values()];
}

/** It names its cluster and its rules, as the silence of a problem does. */
export const isSpecific = (group: SilenceGroup): boolean =>
  group.every(({ matchers }) => {
    const { rule, cluster } = scopeOf(matchers);
    return rule.length > 0 && cluster.length === 1;
  });

/** The monitor names the silence of an alert only once it fires. */
export const mutes = (group: readonly Silence[], alert: Alert) =>
  group.some(({ id, state, matchers }) =>
    alert.state === "pending"
      ? state === "active" && covers(scopeOf(matchers), alert)
      : alert.muted_by === `silence ${id}`,
  );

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
  const used = silences.filter((silence) => judged.some((alert) => mutes([silence], alert)));
  if (used.length === 0 || judged.some((alert) => !alert.muted_by)) return undefined;
  return silenceText(used, now);
}

/** The same for these silences, of which there is at least one. */
export function silenceText(used: readonly Silence[], now: number): string {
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
