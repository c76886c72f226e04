// The steps of a repair, and how many members are up during each.
import type { ClusterRepairs, ClusterStatus, Member, Repair, RepairStep } from "../data/types";
import { sentence } from "../text/sentence";
import { parse, since } from "../text/time";
import { duration, list } from "../text/units";
import type { Tone } from "./member";

export interface PlannedStep {
  text: string;
  state: "done" | "running" | "failed" | "next";
  /** How long it took, or why it failed. */
  note: string;
  /** Voters that are up meanwhile; null: all that are up now. */
  up: number | null;
}

const KINDS: Record<string, string> = {
  defragment: "Defragmentation",
  recover_space: "Recovery from a full database",
  move_leader: "Leadership transfer",
  compact: "Compaction",
  promote: "Learner promotion",
  disarm: "Alarm disarm",
};
export const titleOf = ({ kind }: Pick<Repair, "kind">): string => KINDS[kind] ?? kind;

const TONES: Record<Repair["state"], Tone> = {
  proposed: "warn",
  running: "info",
  done: "ok",
  failed: "crit",
  cancelled: "unknown",
  rejected: "unknown",
};
export const toneOfRepair = ({ state }: Repair): Tone => TONES[state];

/** After a success, a pause only keeps the same repair from running again. `repairs`: the newest first. */
export const isCoolDown = (repairs: readonly Pick<Repair, "state">[]) => repairs[0]?.state === "done";

/** A repair is needed, and only a pause keeps it from starting. */
export const waitsForPause = ({ pauses = [], waiting_for: wait }: ClusterRepairs) =>
  pauses.some(({ reason }) => wait?.includes(reason));

interface Situation {
  hasPause?: boolean;
  /** A repair is needed, but cannot start. */
  isWaiting?: boolean;
  isFull?: boolean;
}

/** What is going on, and not how repairs are configured. `repairs`: those of one cluster, the newest first. */
export function repairsTitle(
  mode: ClusterRepairs["mode"],
  repairs: readonly Pick<Repair, "state">[],
  { hasPause, isWaiting, isFull }: Situation = {},
): string {
  const has = (state: Repair["state"]) => repairs.some((repair) => repair.state === state);
  if (mode === "off" && !has("running")) return "Repairs are off.";
  // An open repair has its own heading, which gives its state.
  if (has("running") || has("proposed")) return "Repairs";
  if (isFull) return `The database is full, and ${isWaiting ? "its repair is on hold" : "no repair is planned"}.`;
  if (hasPause && !isCoolDown(repairs)) return "Repairs are paused.";
  return isWaiting ? "A repair is needed, but it is on hold." : "No repairs are pending.";
}

/** A sentence for each reason, and one for the kinds of repair that are paused for it until the same time. */
export function pauseTexts(pauses: ClusterRepairs["pauses"], now: number, isRoutine: boolean): string[] {
  const textOf = (reason: string) => {
    const kinds = new Map<string, string[]>();
    for (const pause of pauses.filter((each) => each.reason === reason)) {
      const until = since(Date.parse(pause.until), now);
      kinds.set(until, [...(kinds.get(until) ?? []), titleOf(pause).toLowerCase()]);
    }
    const ends = [...kinds].map(([until, names]) => {
      const verb = isRoutine ? "will not run again before" : `${names.length === 1 ? "is" : "are"} paused until`;
      return `${list(names)} ${verb} ${until}`;
    });
    return [reason, ...ends].map(sentence).join(" ");
  };
  return [...new Set(pauses.map(({ reason }) => reason))].map(textOf);
}

/** Who approved, requested, rejected or stopped it, and why. */
export function decisionOf(repair: Repair): string {
  const {
    requested,
    approved_by: approved,
    rejected_by: rejected,
    rejection_reason: reason,
    started_at: began,
  } = repair;
  const texts = [
    requested ? "Requested by an operator, so it needed no approval." : "",
    approved && !requested ? `Approved by ${approved}.` : "",
    rejected ? `${began ? "Stopped" : "Rejected"} by ${rejected}${reason ? `: “${reason}”` : "."}` : "",
  ];
  return texts.filter(Boolean).join(" ");
}

/** The result of a rejected repair repeats the decision. */
export const resultOf = ({ result, rejected_by: rejected }: Repair): string => (rejected ? "" : (result ?? ""));

function stepOf(step: RepairStep, isRunning: boolean): PlannedStep {
  const { text, error } = step;
  const [start, end] = [parse(step.started_at), parse(step.ended_at)];
  if (error !== null) return { text, state: "failed", note: error, up: null };
  if (start !== undefined && end !== undefined)
    return { text, state: "done", note: duration((end - start) / 1000), up: null };
  return isRunning
    ? { text, state: "running", note: "", up: null }
    : { text, state: "failed", note: "The monitor was stopped during this step.", up: null };
}

/** A member does not answer while it is defragmented. */
function upDuring(text: string, status: ClusterStatus | undefined, members: readonly Member[]): number | null {
  const name = /^defragment (.+)$/.exec(text)?.[1];
  const member = members.find((each) => each.name === name);
  return member?.voter && status?.available != null ? status.available - 1 : null;
}

/** `next`: the texts of the steps that have not ended. */
export function stepsOf(
  repair: Repair,
  next: readonly string[],
  status: ClusterStatus | undefined,
  members: readonly Member[],
): PlannedStep[] {
  const isOpen = repair.state === "running";
  const begun = repair.steps.map((step, index) => stepOf(step, isOpen && index === repair.steps.length - 1));
  const running = begun.at(-1)?.state === "running" ? begun.at(-1)?.text : undefined;
  const planned = next[0] === running ? next.slice(1) : next;
  return [
    ...begun.map((step) => (step.state === "running" ? { ...step, up: upDuring(step.text, status, members) } : step)),
    ...planned.map((text): PlannedStep => ({ text, state: "next", note: "", up: upDuring(text, status, members) })),
  ];
}
