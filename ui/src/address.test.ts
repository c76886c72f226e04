import { expect, test } from "vitest";
import { address, viewOf } from "./address";

test.each([
  ["/ui/", null, "overview", null],
  ["/ui", null, "overview", null],
  ["/ui/c/prod-eu", "prod-eu", "overview", null],
  ["/ui/c/prod-eu/members/fd422379fda50e48", "prod-eu", "members", "fd422379fda50e48"],
  ["/ui/c/prod-eu/metrics", "prod-eu", "metrics", null],
  ["/ui/c/prod-eu/benchmark/3", "prod-eu", "benchmark", "3"],
  ["/ui/c/a%2Fb%20c/keys", "a/b c", "keys", null],
  ["/ui/alerts/5761e02cb69d7087", null, "alerts", "5761e02cb69d7087"],
  ["/ui/settings", null, "settings", null],
  ["/ui/audit", null, "audit", null],
  ["/docs/guide/backups.md", null, "manual", "guide/backups.md"],
  ["/docs/runbooks/NoLeader", null, "manual", "runbooks/NoLeader.md"],
  ["/ui/nowhere", null, "unknown", null],
  ["/ui/c/prod-eu/alerts/1/2", "prod-eu", "unknown", "1"],
  ["/ui/c/%E0%A4%A", "%E0%A4%A", "overview", null],
])("%s", (path, cluster, page, id) => {
  expect(viewOf(path)).toMatchObject({ cluster, page, id });
});

test("addresses lead back to their view", () => {
  expect(address("a/b <c>", "members", "1f")).toBe("/ui/c/a%2Fb%20%3Cc%3E/members/1f");
  expect(viewOf(address("a/b <c>", "members", "1f"))).toMatchObject({ cluster: "a/b <c>", page: "members", id: "1f" });
  expect(address(null)).toBe("/ui/");
});
