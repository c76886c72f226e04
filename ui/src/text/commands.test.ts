import { expect, test } from "vitest";
import { memberOf } from "../judge/testing";
import { commandsOf, filledIn, forCluster, type Target } from "./commands";

const members = [
  memberOf("m1", { client_urls: ["https://m1:2379"], peer_urls: [] }),
  memberOf("m2", { client_urls: ["https://m2:2379"], peer_urls: [] }),
  memberOf("m3", { client_urls: ["https://m3:2379"], peer_urls: [], responds: false }),
];
const target: Target = {
  cluster: "prod-eu",
  members,
  endpoints: ["lb:2379"],
  member: undefined,
  api: "https://mon:8080",
};
const fill = (text: string, cluster = "prod-eu") => filledIn(text, { ...target, cluster });

test.each([
  ["etcdctl --endpoints=$ALL endpoint health", "etcdctl --endpoints=https://m1:2379,https://m2:2379 endpoint health"],
  [
    "curl -s $API/api/v1/cluster/peers | jq .",
    "curl -s 'https://mon:8080/api/v1/cluster/peers?cluster=prod-eu' | jq .",
  ],
  [
    `curl -s "$API/api/v1/events?type=leader_changed" | jq`,
    "curl -s 'https://mon:8080/api/v1/events?type=leader_changed&cluster=prod-eu' | jq",
  ],
  [`curl -s "$API/api/v1/objectives?cluster=$CLUSTER"`, "curl -s 'https://mon:8080/api/v1/objectives?cluster=prod-eu'"],
  ["curl -s $API/api/v1/history", "curl -s https://mon:8080/api/v1/history"],
  ["curl -s $API/metrics", "curl -s https://mon:8080/metrics"],
  ["etcd-monitor repair list --cluster=$CLUSTER", "etcd-monitor repair list --cluster=prod-eu"],
  ["etcd-monitor backup now", "etcd-monitor backup now --cluster=prod-eu"],
  ["$API/api/v1/cluster/status", "'https://mon:8080/api/v1/cluster/status?cluster=prod-eu'"],
  ["etcd-monitor check --endpoints=$ENDPOINTS", "etcd-monitor check --endpoints=lb:2379"],
  ["echo $MEMBER $MEMBER_ID $ALLOWED $KEEP", "echo $MEMBER $MEMBER_ID $ALLOWED $KEEP"],
])("%s", (text, filled) => {
  expect(fill(text)).toBe(filled);
});

test.each([
  ["m3", "m3"],
  ["a'; $ALL $& `b`", "'a'\\''; $ALL $& `b`'"],
  ["--yes", "1f"],
  ["a\nb", "1f"],
  ["", "1f"],
])("the member %j is one word", (name, word) => {
  const member = memberOf(name, { id_hex: "1f", client_urls: [], peer_urls: ["https://[fd00::3]:2380"] });
  expect(filledIn("echo $MEMBER $MEMBER_ID $MEMBER_HOST", { ...target, member })).toBe(`echo ${word} 1f '[fd00::3]'`);
});

const down = members.map((member) => ({ ...member, responds: false }));
test.each<[string, Partial<Target>, string]>([
  ["one is not the alert's member", { member: members[0] }, "https://m1:2379,https://m2:2379 https://m2:2379"],
  ["no member responds", { members: down }, "https://m1:2379,https://m2:2379,https://m3:2379 $ONE"],
  ["no member is known", { members: [] }, "lb:2379 $ONE"],
  ["an advertised URL does not work", { members: [memberOf("m1", { fallback: true, endpoint: "h:1" })] }, "h:1 h:1"],
  ["a URL has a command", { members: [memberOf("m1", { client_urls: ["$(id)"] })] }, "'$(id)' '$(id)'"],
])("endpoints: %s", (_, changes, filled) => {
  expect(filledIn("$ALL $ONE", { ...target, ...changes })).toBe(filled);
});

test("a block has a command for each line that is not indented", () => {
  expect(commandsOf("grep -v '^#' a    # why\njq '{a,\n  b}'")).toEqual([
    { command: "grep -v '^#' a", comment: "# why" },
    { command: "jq '{a,\n  b}'" },
  ]);
});

test("names cannot end a command", () => {
  expect(fill("etcd-monitor repair list --cluster=$CLUSTER", "a'; rm b")).toBe(
    `etcd-monitor repair list --cluster='a'\\''; rm b'`,
  );
  expect(fill("curl $API/api/v1/cluster/peers", "a b&c")).toBe(
    "curl 'https://mon:8080/api/v1/cluster/peers?cluster=a%20b%26c'",
  );
});

test.each([
  ["member remove m3", "member remove --cluster=prod m3"],
  ["check upgrade --to=3.6", "check upgrade --cluster=prod --to=3.6"],
  ["explain | head", "explain --cluster=prod | head"],
  ["ctl endpoint status --cluster", "ctl --cluster=prod endpoint status --cluster"],
  ["ctl --endpoints=m1:2379 du", null],
  ["repair list --cluster=test", null],
  ["backup now --config=/etc/etcd-monitor/config.yaml", null],
  ["repair approve 5f3b", null],
  ["explain-log FILE", null],
  ["bench compare a b", null],
])("etcd-monitor %s names its cluster if it needs one", (words, named) => {
  expect(forCluster(`etcd-monitor ${words}`, "prod")).toBe(`etcd-monitor ${named ?? words}`);
});
