import { expect, test } from "vitest";
import { matchersOf, silencesOf, withLabel } from "./silence";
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

test.each([
  [["FsyncSlow m1"], ["rule=FsyncSlow cluster=prod subject=m1"]],
  [
    ["QuorumLost", "MemberUnreachable m3", "AvailableNodes", "MemberUnreachable m2"],
    ['rule=~"QuorumLost|AvailableNodes" cluster=prod', 'rule=MemberUnreachable cluster=prod subject=~"m2|m3"'],
  ],
  [
    ["MemberUnreachable m3", "HighLatency m1"],
    ["rule=MemberUnreachable cluster=prod subject=m3", "rule=HighLatency cluster=prod subject=m1"],
  ],
  [["FsyncSlow a.b", "FsyncSlow c|d"], [String.raw`rule=FsyncSlow cluster=prod subject=~"a\\.b|c\\|d"`]],
])("the silences of %j match all of them, and no other pair of rule and member", (texts, silences) => {
  const alerts = texts
    .map((text) => text.split(" "))
    .map(([rule = "", subject = ""]) => ({ cluster: "prod", rule, subject }));
  expect(silencesOf(alerts).map((matchers) => matchers.join(" "))).toEqual(silences);
});
