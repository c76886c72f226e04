import { expect, test } from "vitest";
import { anchorsOf, destinationOf, plainText, sessionOf, tokensOf } from "./markdown";

test("text and code keep their characters", () => {
  expect(plainText(tokensOf("a < b & 'c' `<i> &amp; \"d\"`"))).toBe("a < b & 'c' <i> &amp; \"d\"");
});

test("headings have the fragments of GitHub", () => {
  const anchors = anchorsOf(tokensOf("# What's `max_size`?\n## A, b\n## A, b\n"));
  expect([...anchors.values()]).toEqual(["whats-max_size", "a-b", "a-b-1"]);
});

test("a session is split into commands and their output", () => {
  expect(sessionOf("before\n$ a \\\n  --b\none\n\ntwo\n$ cat <<'EOF'\nx\nEOF\nx\n$ c")).toEqual([
    { output: "before" },
    { command: "a \\\n  --b", output: "one\n\ntwo" },
    { command: "cat <<'EOF'\nx\nEOF", output: "x" },
    { command: "c", output: "" },
  ]);
});

test.each([
  ["NoLeader.md", { kind: "page", file: "runbooks/NoLeader.md", fragment: "" }],
  ["#what-to-do", { kind: "page", file: "runbooks/QuorumLost.md", fragment: "#what-to-do" }],
  ["../guide/backups.md#a", { kind: "page", file: "guide/backups.md", fragment: "#a" }],
  ["../guide/images/a.png", { kind: "picture", file: "guide/images/a.png", fragment: "" }],
  ["../../CHANGELOG.md#a", { kind: "source", path: "CHANGELOG.md" }],
  ["../../deploy/helm/", { kind: "source", path: "deploy/helm/" }],
  ["https://etcd.io/docs", { kind: "web", url: "https://etcd.io/docs" }],
  ["javascript:alert(1)", { kind: "source", path: "javascript:alert(1)" }],
])("the link %s", (link, destination) => {
  expect(destinationOf(link, "runbooks/QuorumLost.md")).toEqual(destination);
});
