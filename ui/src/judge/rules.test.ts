import { expect, test } from "vitest";
import type { Rule } from "../data/types";
import { groupRules, type RuleGroup, worstValue } from "./rules";

test.each<[Partial<Rule>, string[]]>([
  [{ value: 7 }, ["Slow a b c", "Down a"]],
  [{ for_seconds: 5 }, ["Slow a", "Slow b c", "Down a"]],
  [{ limits: { info: null, warning: 1, critical: null } }, ["Slow a", "Slow b c", "Down a"]],
  [{ state: "firing" }, ["Slow a", "Slow b", "Slow c", "Down a"]],
])("a rule with %j in two of three clusters", (changes, rows) => {
  const rule = (name: string, cluster: string, more = {}) => ({ name, cluster, state: "inactive", ...more }) as Rule;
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
