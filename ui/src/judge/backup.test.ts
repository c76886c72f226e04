import { expect, test } from "vitest";
import type { BackupRecord, Backups } from "../data/types";
import { proofOf, restoreText, restoreTitle, verificationText } from "./backup";

const recordOf = (state: BackupRecord["verification"]["state"]) =>
  ({ verification: { state, why: null, at: null, restore_seconds: null } }) as BackupRecord;
const pageOf = (changes: Partial<Backups>) =>
  ({ rpo_seconds: 3 * 3600, rto_seconds: 42, backups: [recordOf("restored")], ...changes }) as Backups;

test("the title says what is lost and how long it takes", () => {
  expect(restoreTitle(pageOf({})).join(" ")).toBe(
    "A restore would lose the last 3 h of writes. A test restore of one member took 42 s.",
  );
  expect(restoreTitle(pageOf({ rto_seconds: 0.675 }))[1]).toBe("A test restore of one member took 675 ms.");
  expect(restoreTitle(pageOf({ rto_seconds: null })).join(" ")).toContain("was not measured");
  expect(restoreTitle(pageOf({ rpo_seconds: null }))[0]).toBe("No usable backup is known.");
});

test("a backup that was not restored in a test is never called good", () => {
  for (const state of ["not_verified", "pending"] as const)
    expect(restoreTitle(pageOf({ backups: [recordOf(state)] }))[1]).toContain("not verified");
  // A damaged backup is not used.
  expect(restoreTitle(pageOf({ backups: [recordOf("failed"), recordOf("restored")] }))[1]).toBe(
    "A test restore of one member took 42 s.",
  );
  const backup = { state: "known", last: null, source: null, trouble: null, restore_seconds: 42 } as const;
  expect(restoreText({ ...backup, verification: "restored" })).toBe("verified in 42 s");
  for (const verification of [null, "not verified: needs etcd 3.5"])
    expect(restoreText({ ...backup, verification })).toBe("not verified");
  expect(verificationText({ state: "not_verified", why: "needs etcd 3.5" })).toBe("not verified: needs etcd 3.5");
});

test("a failed proof of the change log is critical", () => {
  expect(proofOf({ changes: null })).toBeNull();
  const changes = { state: "failed", first_revision: 6, last_revision: 30, why: "their files are missing" } as const;
  expect(proofOf({ changes })).toEqual({
    tone: "crit",
    text: "Revisions 6 to 30 of the change log cannot be trusted: their files are missing",
  });
});
