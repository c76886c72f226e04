// The rules of several clusters as one list.
import type { Rule } from "../data/types";

/** A rule in the clusters where it has the same state and settings. */
export type RuleGroup = [Rule, ...Rule[]];

/** The groups of one rule follow each other. */
export function groupRules(rules: readonly Rule[]): RuleGroup[] {
  const byName = new Map<string, Map<string, RuleGroup>>();
  for (const rule of rules) {
    const { state, has_data, fault, limits, threshold, for_seconds, for_critical_seconds, expr } = rule;
    // An alert has its own value and severity.
    const own = state === "firing" || state === "pending" ? rule.cluster : null;
    const key = JSON.stringify([
      own,
      state,
      has_data,
      fault,
      limits,
      threshold,
      for_seconds,
      for_critical_seconds,
      expr,
    ]);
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
