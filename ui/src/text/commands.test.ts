import { expect, test } from "vitest";
import { memberOf } from "../judge/testing";
import { filledIn, forCluster } from "./commands";

const members = [
  memberOf("m1", { client_urls: ["https://m1:2379"] }),
  memberOf("m2", { client_urls: ["https://m2:2379"] }),
  memberOf("m3", { client_urls: ["https://m3:2379"], responds: false }),
];
const fill = (text: string, cluster = "prod-eu") => filledIn(text, cluster, members, "https://mon:8080");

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
  ["Run `etcd-monitor backup now`.", "Run `etcd-monitor backup now --cluster=prod-eu`."],
  ["`$API/api/v1/cluster/status`.", "`'https://mon:8080/api/v1/cluster/status?cluster=prod-eu'`."],
])("%s", (text, filled) => {
  expect(fill(text)).toBe(filled);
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
  ["ctl endpoint status --cluster", "ctl --cluster-name=prod endpoint status --cluster"],
  ["ctl --endpoints=m1:2379 du", null],
  ["repair list --cluster=test", null],
  ["repair approve 5f3b", null],
  ["explain-log FILE", null],
  ["bench compare a b", null],
])("etcd-monitor %s names its cluster if it needs one", (words, named) => {
  expect(forCluster(`etcd-monitor ${words}`, "prod")).toBe(`etcd-monitor ${named ?? words}`);
});
