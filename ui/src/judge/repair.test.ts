import { expect, test } from "vitest";
import type { Repair, RepairStep } from "../data/types";
import { decisionOf, pauseTexts, repairsTitle, stepsOf } from "./repair";
import { memberOf, statusOf } from "./testing";

const stepOf = (text: string, changes: Partial<RepairStep> = {}): RepairStep => ({
  action: "defragment",
  text,
  member_id_hex: null,
  member: null,
  revision: null,
  started_at: "2026-12-08T02:00:00Z",
  ended_at: "2026-12-08T02:00:14Z",
  error: null,
  interrupted: false,
  db_size_before_bytes: null,
  ...changes,
});
const repairOf = (state: Repair["state"], ...steps: RepairStep[]) => ({ state, steps }) as unknown as Repair;
const members = [memberOf("infra1"), memberOf("infra2"), memberOf("infra4", { voter: false })];
const show = (repair: Repair, ...next: string[]) =>
  stepsOf(repair, next, statusOf(), members).map(({ text, state, note, up }) => [text, state, note, up].join(", "));

test("a voter does not count while it is defragmented", () => {
  expect(show(repairOf("proposed"), "defragment infra1", "move the leader to infra1", "defragment infra4")).toEqual([
    "defragment infra1, next, , 2",
    "move the leader to infra1, next, , ",
    "defragment infra4, next, , ",
  ]);
});

test("a running step is not shown again as the next one", () => {
  const running = stepOf("defragment infra2", { ended_at: null });
  expect(
    show(repairOf("running", stepOf("defragment infra1"), running), "defragment infra2", "move the leader to infra1"),
  ).toEqual([
    "defragment infra1, done, 14 s, ",
    "defragment infra2, running, , 2",
    "move the leader to infra1, next, , ",
  ]);
});

test("a step without an end has failed if the repair has ended", () => {
  const [step] = show(repairOf("failed", stepOf("defragment infra2", { ended_at: null })));
  expect(step).toBe("defragment infra2, failed, The monitor was stopped during this step., ");
  expect(show(repairOf("failed", stepOf("defragment infra2", { error: "timeout" })))[0]).toContain("failed, timeout");
});

test.each([
  [{ approved_by: "ann" }, "Approved by ann."],
  [{ approved_by: "ann", requested: true }, "Requested by an operator, so it needed no approval."],
  [{ rejected_by: "bob", rejection_reason: "a backup runs" }, "Rejected by bob: “a backup runs”"],
  [{ approved_by: "ann", started_at: "2026-12-08T02:00:00Z", rejected_by: "bob" }, "Approved by ann. Stopped by bob."],
])("%j is shown as %s", (changes, text) => {
  expect(decisionOf({ ...repairOf("rejected"), ...changes } as Repair)).toBe(text);
});

test.each([
  [{ isFull: true, isWaiting: true }, "The database is full, and its repair is on hold."],
  [{ isFull: true }, "The database is full, and no repair is planned."],
  [{ isWaiting: true, hasPause: true }, "A repair is needed, but it is on hold."],
  [{ hasPause: true }, "No repairs are pending."],
])("the title after a success, with %j", (situation, title) => {
  expect(repairsTitle("approve", [{ state: "done" }], situation)).toBe(title);
});

test("the reason of a pause is not followed by a kind of repair that it seems to name", () => {
  const pause = { until: "2026-12-08T15:00:00Z", reason: "an operator rejected the last repair" };
  const pauses = (["defragment", "compact"] as const).map((kind) => ({ ...pause, kind }));
  expect(pauseTexts(pauses, Date.parse(pause.until), false).join()).toMatch(
    /^An operator rejected the last repair\. Defragmentation and compaction are paused until \d\d:\d\d\.$/,
  );
});

test.each([
  ["approve", [], "No repairs are pending."],
  ["approve", ["done"], "No repairs are pending."],
  ["approve", ["proposed"], "Repairs"],
  ["observe", ["proposed"], "Repairs"],
  ["auto", ["running"], "Repairs"],
  ["off", [], "Repairs are off."],
] as const)("the title in the mode %s with %j", (mode, states, title) => {
  expect(
    repairsTitle(
      mode,
      states.map((state) => ({ state })),
    ),
  ).toBe(title);
});
