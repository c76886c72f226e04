import { expect, test } from "vitest";
import type { ChangeLog } from "../data/types";
import { doubtAbout, latestTime, periodsOf, rangeOf, reachOf, withValues } from "./change_log";

const at = (seconds: number) => new Date(seconds * 1000).toISOString();
const covered = (from: number, until: number, proof: string, proof_detail: string | null = null) => ({
  ...{ from: at(from), until: at(until), proof, proof_detail },
  proven_until: proof === "proven" ? at(until - 5) : null,
});
const gap = (from: number, until: number | null) => ({ from: at(from), until: until && at(until), why: "compacted" });
const periods = (all: object[], gaps: object[] = []) => periodsOf({ covered: all, gaps } as ChangeLog, 500_000);
const LOG = periods(
  [
    covered(10, 20, "proven"),
    covered(30, 40, "failed", "a value differs"),
    covered(50, 60.5, "not_proven", "encrypted"),
  ],
  [gap(20, 30), gap(40, 50)],
);

test("a late time is not covered", () => {
  const late = [{ from: at(20), until: at(30), after_revision: 4, last_revision: 9 }];
  const log = periodsOf({ covered: [], gaps: [], late } as unknown as ChangeLog, 500_000);
  expect(log[0]?.text).toContain("revisions 5 to 9");
  expect(doubtAbout(25_000, log)).toContain("captured late");
});

test("periods are listed newest first, and only a proven one is green", () => {
  expect(LOG.map(({ tone, text }) => `${tone} ${text.replace(/ [\d:]+$/, "")}`)).toEqual([
    "unknown Covered, not proven: encrypted",
    "warn Gap: compacted",
    "crit Verification failed: a value differs",
    "warn Gap: compacted",
    "ok Covered, proven up to",
  ]);
  expect(latestTime(LOG)).toBe(60_000);
  expect(rangeOf(LOG, 500_000)).toEqual({ from: 10_000, to: 60_500 });
});

test("a proof that stopped says how far it got", () => {
  const [period] = periods([{ ...covered(10, 20, "not_proven", "a file is missing"), proven_until: at(15) }]);
  expect(period?.tone).toBe("unknown");
  expect(period?.text).toMatch(/^Covered, proven up to [\d:]+, and not proven after that: a file is missing$/);
});

test("an open gap lasts until now", () => {
  const open = periods([covered(10, 20, "proven")], [gap(20, null)]);
  expect(rangeOf(open, 500_000).to).toBe(500_000);
  expect(latestTime(open)).toBe(20_000);
  expect(doubtAbout(400_000, open)).toContain("in a gap");
});

test.each([
  [9, "This time is before the oldest covered time."],
  [10, null],
  [20, null],
  [21, "This time is in a gap of the change log."],
  [35, "The changes around this time failed verification."],
  [60, null],
  [61, "The changes up to this time are not stored yet."],
])("at second %d: %s", (seconds, text) => {
  expect(doubtAbout(seconds * 1000, LOG)).toBe(text);
});

test.each([
  ["get --at=TIME KEY", "", Number.NaN, "get --at=TIME KEY"],
  ["get --at=TIME KEY", "/a", 61_000, "get --at=1970-01-01T00:01:01Z /a"],
  ["revert --to=TIME PREFIX)", "$& it's", 0, "revert --to=1970-01-01T00:00:00Z '$& it'\\''s')"],
  ["revert --to=TIME PREFIX", "--yes", 0, "revert --to=1970-01-01T00:00:00Z -- --yes"],
  ["plan --at=TIME --config=/KEY/TIME", "/a", 0, "plan --at=1970-01-01T00:00:00Z --config=/KEY/TIME"],
])("%s is filled in with %j", (command, key, time, filled) => {
  expect(withValues(command, key, time)).toBe(filled);
});

test("the log reaches further back while nothing is written", () => {
  const until = "2026-12-08T14:00:00Z";
  const idle = { covered: [{ until }], reach_seconds: 60 } as Parameters<typeof reachOf>[0];
  expect(reachOf(idle, Date.parse(until) + 30_000)).toBe(90);
  expect(reachOf({ ...idle, covered: [], reach_seconds: null }, 0)).toBeNull();
});
