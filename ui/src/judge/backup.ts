// What a restore would lose, how long it takes, and whether that was tried.
import type { BackupRecord, Backups, ClusterStatus } from "../data/types";
import { age, duration } from "../text/units";
import type { Tone } from "./member";

type Verification = BackupRecord["verification"];

export const TONES: Record<Verification["state"], Tone> = {
  restored: "ok",
  failed: "crit",
  doubtful: "crit",
  not_verified: "unknown",
  pending: "unknown",
};

const WORDS: Record<Verification["state"], string> = {
  restored: "verified by a test restore",
  failed: "corrupt",
  doubtful: "doubtful",
  not_verified: "not verified",
  pending: "not verified yet",
};

/** "not verified: needs etcd 3.5" */
export function verificationText({ state, why }: Pick<Verification, "state" | "why">): string {
  return why ? `${WORDS[state]}: ${why}` : WORDS[state];
}

const PROOFS: Record<NonNullable<Verification["changes"]>["state"], { tone: Tone; words: string }> = {
  proven: { tone: "ok", words: "match it" },
  not_proven: { tone: "unknown", words: "are not proven" },
  failed: { tone: "crit", words: "cannot be trusted" },
};

/** What a backup proves about the change log before it. */
export function proofOf({ changes }: Pick<Verification, "changes">): { tone: Tone; text: string } | null {
  if (!changes) return null;
  const { tone, words } = PROOFS[changes.state];
  const text = `Revisions ${changes.first_revision} to ${changes.last_revision} of the change log ${words}`;
  return { tone, text: changes.why ? `${text}: ${changes.why}` : text };
}

/** The second line of the tile. */
export function restoreText({ restore_seconds: seconds, verification }: ClusterStatus["backup"]): string {
  if (verification !== "restored") return "not verified";
  return seconds == null ? "verified" : `verified in ${duration(seconds)}`;
}

/** The title of the screen: what is lost, then the time of a test, which lacks the copying and restarts of a real restore. */
export function restoreTitle({ rpo_seconds: lost, rto_seconds: takes, backups }: Backups): [string, string] {
  if (lost === null) return ["No usable backup is known.", ""];
  const intact = backups.filter((each) => TONES[each.verification.state] !== "crit");
  const newest = intact.find((each) => !each.reason) ?? intact[0];
  const isVerified = newest?.verification.state === "restored";
  const rest =
    takes === null ? "Restore time was not measured." : `A test restore of one member took ${duration(takes)}.`;
  const loss = lost < 1 ? "less than 1 s" : `the last ${age(lost)}`;
  return [
    lost === 0 ? "A restore would not lose any writes." : `A restore would lose ${loss} of writes.`,
    isVerified ? rest : `${rest} The newest backup is not verified.`,
  ];
}
