// What the change log covers, and the commands that go back to a time in it.
import type { Range } from "../charts/scale";
import type { BackupRecord, ChangeLog } from "../data/types";
import { quoted } from "../text/shell";
import { moment, parse, secondsSince } from "../text/time";
import type { Tone } from "./member";

type Covered = ChangeLog["covered"][number];

export const STATES: Record<NonNullable<ChangeLog["state"]>, [text: string, tone: Tone]> = {
  off: ["Off", "info"],
  starting: ["Starting", "unknown"],
  capturing: ["Capturing", "ok"],
  catching_up: ["Catching up", "info"],
  awaiting_backup: ["Waiting for a backup", "unknown"],
  stalled: ["Stalled", "warn"],
};

export interface Period {
  from: number;
  /** Null: a gap that lasts until the next backup. */
  to: number | null;
  isGap: boolean;
  /** A gap only in time: its revisions are stored. */
  isLate?: boolean;
  tone: Tone;
  text: string;
}

function proofOf({ proof, proven_until, proof_detail }: Covered, now: number): Pick<Period, "tone" | "text"> {
  const detail = proof_detail ? `: ${proof_detail}` : "";
  const until = parse(proven_until);
  if (proof === "failed") return { tone: "crit", text: `Verification failed${detail}` };
  if (until === undefined) return { tone: "unknown", text: `Covered, not proven${detail}` };
  const proven = `Covered, proven up to ${moment(until, now)}`;
  if (proof === "proven") return { tone: "ok", text: proven };
  return { tone: "unknown", text: `${proven}, and not proven after that${detail}` };
}

/** Covered times, late ones and gaps, the newest first. */
export function periodsOf({ covered, gaps, late = [] }: ChangeLog, now: number): Period[] {
  const times = (from: string, until: string | null) => ({ from: parse(from) ?? 0, to: parse(until) ?? null });
  const periods: Period[] = [
    ...covered.map((each) => ({ ...times(each.from, each.until), isGap: false, ...proofOf(each, now) })),
    ...gaps.map((gap) => ({
      ...times(gap.from, gap.until),
      isGap: true,
      tone: "warn" as const,
      text: `Gap: ${gap.why}`,
    })),
    ...late.map((each) => ({
      ...times(each.from, each.until),
      isGap: true,
      isLate: true,
      tone: "unknown" as const,
      text: `Captured late: the times of revisions ${each.after_revision + 1} to ${each.last_revision} are unknown`,
    })),
  ];
  return periods.sort((a, b) => b.from - a.from || (b.to ?? now) - (a.to ?? now));
}

/** Of all periods; not empty, even if they are. */
export function rangeOf(periods: readonly Period[], now: number): Range {
  const from = Math.min(...periods.map((each) => each.from));
  return { from, to: Math.max(from + 1000, ...periods.map((each) => each.to ?? now)) };
}

/** The last whole second that is covered. */
export function latestTime(periods: readonly Period[]): number | undefined {
  const ends = periods.flatMap(({ from, to, isGap }) => {
    const end = Math.floor((to ?? 0) / 1000) * 1000;
    return isGap || end < from ? [] : end;
  });
  return ends.length > 0 ? Math.max(...ends) : undefined;
}

/** Why the cluster cannot be restored to this time, or not safely; null: it can. */
export function doubtAbout(time: number, periods: readonly Period[]): string | null {
  const around = periods.filter(({ from, to }) => from <= time && time <= (to ?? Infinity));
  const covered = around.find(({ isGap }) => !isGap);
  if (covered) return covered.tone === "crit" ? "The changes around this time failed verification." : null;
  if (around.some(({ isLate }) => isLate)) return "The changes around this time were captured late: use a revision.";
  if (around.length > 0) return "This time is in a gap of the change log.";
  return periods.every(({ from }) => time < from)
    ? "This time is before the oldest covered time."
    : "The changes up to this time are not stored yet.";
}

/** Fills in a command of the monitor. A placeholder stays if its value is missing. */
export function withValues(command: string, key: string, time: number): string {
  const at = Number.isNaN(time) ? "TIME" : new Date(time).toISOString().replace(/\.\d+Z$/, "Z");
  // A key that begins with a dash would be taken for a flag.
  const word = key.startsWith("-") ? `-- ${quoted(key)}` : quoted(key);
  // Each plan needs a directory of its own.
  const named = command.replace(/-TIME(?='?( --|$))/, `-${at.replace(/[-:]/g, "")}`);
  return named.replace(/ (--at|--to)=TIME(?: (KEY|PREFIX))?/, (_, flag: string, name?: string) =>
    name ? ` ${flag}=${at} ${key ? word : name}` : ` ${flag}=${at}`,
  );
}

/** The command that restores a cluster to a time, changed to restore one backup without the changes after it. */
export const withBackup = (command: string, { name, taken_at: at }: Pick<BackupRecord, "name" | "taken_at">): string =>
  withValues(command, "", parse(at) ?? Number.NaN).replace(/ --at=\S+/, () => ` ${quoted(name)}`);

/** The age of the oldest covered time in seconds. `reach_seconds` ends at the last stored change. */
export function reachOf({ covered, reach_seconds: reach }: ChangeLog, now: number): number | null {
  const sinceLast = secondsSince(covered.at(-1)?.until ?? null, now);
  return reach === null || sinceLast == null ? null : reach + sinceLast;
}
