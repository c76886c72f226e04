import { expect, test } from "vitest";
import type { Prefixes, PrefixHistory } from "../data/types";
import {
  changedKeysText,
  countState,
  excludedText,
  largestText,
  levelsOf,
  type PrefixRow,
  read,
  sorted,
} from "./prefixes";

const rowOf = (name: string, bytes: number, growth: number | null): PrefixRow => ({
  id: name,
  isNamed: true,
  writes: null,
  parts: [],
  prefix: name,
  name,
  keys: 1,
  bytes,
  growth,
});

test("prefixes are sorted by size or by growth, and unknown growth comes last", () => {
  const rows = [rowOf("old", 900, null), rowOf("pods", 400, 7), rowOf("events", 950, -3), rowOf("leases", 10, 30)];
  expect(sorted(rows, "size").map((row) => row.name)).toEqual(["events", "old", "pods", "leases"]);
  expect(sorted(rows, "growth").map((row) => row.name)).toEqual(["leases", "pods", "events", "old"]);
});

test.each([
  [[rowOf("/app/", 600, null), rowOf("/b/", 400, null)], "/app/ holds 60 % of the data."],
  [[{ ...rowOf("/a/", 900, null), parts: [rowOf("/a/b/", 700, null)] }], "/a/b/ holds 70 % of the data."],
  [[{ ...rowOf("/a/", 900, null), parts: [rowOf("/a/b/", 300, null)] }], "/a/ holds 90 % of the data."],
  [[rowOf("x".repeat(300), 900, null)], `${"x".repeat(24)}…${"x".repeat(15)} holds 90 % of the data.`],
  [[rowOf("/app/", 5, null)], "No single prefix stands out."],
  [
    [rowOf("/app/", 5, null), { ...rowOf("keys without a slash", 990, null), isNamed: false }],
    "The largest group is “keys without a slash”, with 99 % of the data.",
  ],
])("the title names only what is really the largest: %#", (rows, text) => {
  expect(largestText({ rows, bytes: 1000 })).toBe(text);
});

test("no prefix holds the data of an empty cluster", () => {
  expect(largestText({ rows: [rowOf("/app/", 0, null)], bytes: 0 })).toBe("");
});

const progress = { begun_at: "", keys: 420, expected_keys: 1000 };
test.each<[Partial<PrefixHistory>, string, number | null, boolean]>([
  [{ progress }, "Counting keys: 420 of 1000.", 0.42, true],
  [{ progress: { ...progress, expected_keys: null } }, "Counting keys: 420.", null, true],
  [{ progress, problem: "no leader" }, "Counting keys: 420 of 1000. Paused: no leader.", 0.42, false],
  [
    { problem: "no leader", next_at: "1970-01-01T00:00:00Z" },
    "The keys are not being counted: no leader.",
    null,
    false,
  ],
  [{ next_at: "1970-01-01T00:00:00Z" }, "Starting a count.", null, true],
  [{ next_at: "1970-01-01T00:10:00Z" }, expect.stringMatching(/^Next count: /), null, false],
])("the state of the count: %j", (history, text, share, isRunning) => {
  expect(countState(history as PrefixHistory, 1000)).toEqual({ text, share, isRunning });
});

test("the size with old revisions is given only if it is known", () => {
  expect(excludedText({ db_size_in_use: 69e6, db_size: 70e6 })).toContain("uses 69.0 MB with old revisions");
  expect(excludedText(undefined)).toBe("Sizes exclude old revisions and free pages.");
});

test.each([
  [850, "The cluster now has 150 fewer keys."],
  [1001, "The cluster now has 1 more key."],
  [1000, ""],
  [null, ""],
])("a count of 1000 keys, and %j keys now", (present, text) => {
  expect(changedKeysText("cluster", 1000, present)).toBe(text);
});

test.each([
  ["/a/", "/a/b/", "b/", false],
  ["/a/", "/a/b", "b", true],
  ["/a/", "/a/", "/a/", true],
  ["/a/b", "/a/bc", "bc", true],
  ["", "plain", "plain", true],
])("below %j, %j is called %j, and is a key: %s", (under, prefix, name, isKey) => {
  const [row] = read({ under, prefixes: [{ prefix, keys: 1, bytes: 1 }] } as Prefixes).rows;
  expect([row?.name, row?.key !== undefined]).toEqual([name, isKey]);
});

test.each([
  ["", []],
  ["/shop/carts/1", ["/shop/", "/shop/carts/", "/shop/carts/1"]],
  ["a//b/", ["a/", "a//b/"]],
  ["/", ["/"]],
])("the levels of %j", (prefix, levels) => {
  expect(levelsOf(prefix).map((level) => level.prefix)).toEqual(levels);
});
