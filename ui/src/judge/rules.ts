// The rules of several clusters as one list, and their settings as the configuration writes them.
import type { Rule } from "../data/types";
import { count, list } from "../text/units";
import { limitText } from "./values";

/** A rule in the clusters where it has the same state and settings. */
export type RuleGroup = [Rule, ...Rule[]];

/** The groups of one rule follow each other. */
export function groupRules(rules: readonly Rule[]): RuleGroup[] {
  const byName = new Map<string, Map<string, RuleGroup>>();
  for (const rule of rules) {
    const { state, has_data, fault, expr } = rule;
    // An alert has its own value and severity.
    const own = state === "firing" || state === "pending" ? rule.cluster : null;
    const key = JSON.stringify([own, state, has_data, fault, expr, settingsOf(rule)]);
    const groups = byName.get(rule.name) ?? new Map<string, RuleGroup>();
    byName.set(rule.name, groups.set(key, [...(groups.get(key) ?? []), rule]));
  }
  return [...byName.values()].flatMap((groups) => [...groups.values()]);
}

export function worstValue(group: RuleGroup): number | null {
  const values = group.flatMap(({ value }) => value ?? []);
  if (values.length === 0) return null;
  return group[0].direction === "below" ? Math.min(...values) : Math.max(...values);
}

export interface Setting {
  /** In an entry of `alerts.rules`. */
  key: string;
  value: string;
  /** Set if the configuration changes it. Empty: it has no default. */
  usual?: string;
}

type Tuning = NonNullable<Rule["defaults"]>;

function valuesOf(tuning: Partial<Tuning> & Pick<Rule, "for_seconds">, unit: Rule["unit"]): Record<string, string> {
  const { limits, for_seconds: wait, for_critical_seconds: critical, keep_firing_for_seconds: keep } = tuning;
  const limit = (value: number | null | undefined) => (value == null ? "off" : limitText(value, unit));
  return {
    info: limit(limits?.info),
    warning: limit(limits?.warning),
    critical: limit(limits?.critical),
    for: limitText(wait, "seconds"),
    for_critical: limitText(critical ?? wait, "seconds"),
    keep_firing_for: limitText(keep ?? 0, "seconds"),
  };
}

/** What decides when the rule fires, and all that the configuration changes. */
export function settingsOf(rule: Rule): Setting[] {
  if (rule.state === "off") return [{ key: "enabled", value: "false", usual: "true" }];
  const values = valuesOf(rule, rule.unit);
  const defaults = valuesOf(rule.defaults ?? rule, rule.unit);
  const settings = Object.entries(values).flatMap(([key, value]): Setting[] => {
    if (key === "for_critical" && value === values.for) return [];
    if (value !== defaults[key]) return [{ key, value, usual: defaults[key] ?? "" }];
    return value === "off" || key === "keep_firing_for" ? [] : [{ key, value }];
  });
  if (!rule.severity) return settings;
  return [{ key: "severity", value: rule.severity, ...(rule.kind === "own" ? {} : { usual: "" }) }, ...settings];
}

export const SECTIONS = ["Firing", "Cannot be evaluated", "Pending", "Changed or added", "Unchanged"] as const;

const isChanged = (rule: Rule) => rule.kind === "own" || rule.defaults !== undefined;

export function sectionOf(rule: Rule): (typeof SECTIONS)[number] {
  if (rule.state === "firing") return "Firing";
  if (rule.fault) return "Cannot be evaluated";
  if (rule.state === "pending") return "Pending";
  return isChanged(rule) ? "Changed or added" : "Unchanged";
}

/** "2 rules are firing." and "Your configuration changes 3 rules and adds 1 rule." */
export function rulesHeadline(rules: readonly Rule[]): [string, string] {
  const number = (has: (rule: Rule) => boolean) => new Set(rules.filter(has).map(({ name }) => name)).size;
  const firing = number(({ state }) => state === "firing");
  const changed = number(({ defaults }) => defaults !== undefined);
  const added = number(({ kind }) => kind === "own");
  const changes = [changed && `changes ${count(changed, "rule")}`, added && `adds ${count(added, "rule")}`];
  const made = list(changes.filter((each) => each !== 0));
  return [
    firing === 0 ? "No rules are firing." : `${count(firing, "rule is", "rules are")} firing.`,
    made && `Your configuration ${made}.`,
  ];
}
