import { expect, test } from "vitest";
import { matchersOf, withLabel } from "./silence";
import { alertOf } from "./testing";

test.each([
  ["infra3", ["rule=FsyncSlow", "cluster=prod-eu", "subject=infra3"]],
  ["", ["rule=FsyncSlow", "cluster=prod-eu"]],
  ['a "b" \\ c', ["rule=FsyncSlow", "cluster=prod-eu", 'subject="a \\"b\\" \\\\ c"']],
])("the matchers of an alert about %j", (subject, matchers) => {
  expect(matchersOf(alertOf({ rule: "FsyncSlow", subject }))).toEqual(matchers);
});

test.each([
  ["NoLeader", ["cluster=prod", "rule=NoLeader"]],
  ["", ["cluster=prod"]],
])("choosing the rule %j replaces its matchers", (rule, matchers) => {
  expect(withLabel(["rule=~Fsync.*", "cluster=prod"], "rule", rule)).toEqual(matchers);
});
