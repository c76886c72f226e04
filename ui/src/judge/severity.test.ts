import { expect, test } from "vitest";
import type { ClusterStatus } from "../data/types";
import { isStillPending, notNotifiedOf } from "./severity";
import { alertOf } from "./testing";

test("the next step may be for a problem that nobody was notified of", () => {
  const next = { rule: "FsyncSlow" } as ClusterStatus["next"];
  const pending = alertOf({ rule: "FsyncSlow", state: "pending" });
  expect(isStillPending(next, [alertOf({}), pending])).toBe(true);
  expect(isStillPending(next, [alertOf({ rule: "FsyncSlow" }), pending])).toBe(false);
  expect(isStillPending(next, [alertOf({})])).toBe(false);
  expect(isStillPending(null, [pending])).toBe(false);
});

test("the worst problem of which nobody was notified is named", () => {
  const notified = alertOf({ rank: 0, not_notified: null });
  const unsent = [alertOf({ rank: 2, not_notified: "second" }), alertOf({ rank: 1, not_notified: "first" })];
  expect(notNotifiedOf([notified, ...unsent])).toBe("first");
  expect(notNotifiedOf([notified])).toBeUndefined();
});
