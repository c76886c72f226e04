import { expect, test } from "vitest";
import type { Rule } from "../data/types";
import { groupRules, type RuleGroup, settingsOf, worstValue } from "./rules";

test.each<[Partial<Rule>, string[]]>([
  [{ value: 7 }, ["Slow a b c", "Down a"]],
  [{ for_seconds: 5 }, ["Slow a", "Slow b c", "Down a"]],
  [{ limits: { info: null, warning: 1, critical: null } }, ["Slow a", "Slow b c", "Down a"]],
  [{ state: "firing" }, ["Slow a", "Slow b", "Slow c", "Down a"]],
])("a rule with %j in two of three clusters", (changes, rows) => {
  const rule = (name: string, cluster: string, more = {}) =>
    ({ name, cluster, state: "inactive", for_seconds: 0, ...more }) as Rule;
  const rules = [rule("Slow", "a"), rule("Down", "a"), rule("Slow", "b", changes), rule("Slow", "c", changes)];
  expect(groupRules(rules).map((group) => [group[0].name, ...group.map((each) => each.cluster)].join(" "))).toEqual(
    rows,
  );
});

test.each([
  ["above", [3, null, 7], 7],
  ["below", [3, null, 7], 3],
  ["above", [null], null],
])("the worst value %s a threshold among %j is %j", (direction, values, worst) => {
  expect(worstValue(values.map((value) => ({ direction, value })) as RuleGroup)).toBe(worst);
});

const usual = {
  for_seconds: 600,
  for_critical_seconds: 600,
  keep_firing_for_seconds: 60,
  limits: { info: null, warning: 0.5, critical: 2 },
};

test.each<[Partial<Rule>, string]>([
  [{}, "warning 500ms, critical 2s, for 10m"],
  [{ limits: { info: null, warning: 1.25, critical: null } }, "warning 1250ms (500ms), critical off (2s), for 10m"],
  [{ for_seconds: 150, for_critical_seconds: 150 }, "warning 500ms, critical 2s, for 150s (10m)"],
  [{ for_critical_seconds: 5400 }, "warning 500ms, critical 2s, for 10m, for_critical 90m (10m)"],
  [{ keep_firing_for_seconds: 0 }, "warning 500ms, critical 2s, for 10m, keep_firing_for 0s (1m)"],
  [{ state: "off" }, "enabled false (true)"],
])("the settings of a rule with %j", (changes, text) => {
  const settings = settingsOf({ ...usual, unit: "seconds", defaults: usual, ...changes } as Rule);
  expect(settings.map(({ key, value, usual }) => `${key} ${value}${usual ? ` (${usual})` : ""}`).join(", ")).toBe(text);
});
