// The matchers of a silence, as the API takes them: `rule=FsyncSlow`.
import type { Alert } from "../data/types";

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
