// The timeline of an incident: what its facts look like, and which of them fit on paper.
import type { IncidentFact } from "../data/types";
import { clock, minute, moment, parse, sameDay, since } from "../text/time";
import { count } from "../text/units";
import type { Mark } from "./events";
import type { Tone } from "./member";

const SEVERITIES: Record<IncidentFact["severity"], Tone> = { info: "info", warning: "warn", critical: "crit" };

/** Null: a person wrote it. */
export const toneOfFact = ({ severity, by }: IncidentFact): Tone | null => (by === null ? SEVERITIES[severity] : null);

/** "until 03:14:09", "ongoing"; empty: it happened at one moment. `day`: times on other days have their date. */
export function endText(fact: IncidentFact, day: number): string {
  if (fact.end === "ongoing") return "ongoing";
  if (fact.end === "unknown") return "end not recorded";
  const [from, until] = [parse(fact.since), parse(fact.until)];
  if (from === undefined || until === undefined) return "";
  const [ofDay, withDay] = fact.is_to_the_minute ? [minute, since] : [clock, moment];
  if (!sameDay(from, until)) return `until ${withDay(until, day)}`;
  return ofDay(until) === ofDay(from) ? "" : `until ${ofDay(until)}`;
}

/** What follows the text of a fact, in brackets. */
export const timesText = (fact: IncidentFact, day: number): string =>
  [fact.is_start_unobserved ? "began then or earlier" : "", endText(fact, day)].filter(Boolean).join("; ");

const ON_PAPER = 14;

/** A long timeline leaves out events and notifications on paper. */
export const leftOutOnPaper = (facts: readonly IncidentFact[]): ReadonlySet<IncidentFact> =>
  new Set(facts.length <= ON_PAPER ? [] : facts.filter(({ kind }) => kind === "event" || kind === "notification"));

/** Lines through all charts: when the problem of the headline began and ended. */
export function turningMarks(facts: readonly IncidentFact[]): Mark[] {
  const impacts = facts.filter(({ kind }) => kind === "impact");
  const [first] = impacts;
  if (!first) return [];
  const tone = first.severity === "critical" ? "crit" : "warn";
  const began: Mark = { at: parse(first.since) ?? 0, text: "Problem began", tone };
  const ends = impacts.flatMap(({ until }) => parse(until) ?? []);
  return ends.length < impacts.length ? [began] : [began, { at: Math.max(...ends), text: "Problem ended", tone: "" }];
}

const TO_DO = /^(to[- ]?do\s*:|todo\b(?!-))\s*/i;

// The monitor's limit.
const NOTE_BYTES = 4000;

/** Why the monitor would refuse a note; undefined: it would not. */
export function faultOfNote(text: string): string | undefined {
  if (text.trim() === "") return "The note is empty.";
  const { read } = new TextEncoder().encodeInto(text, new Uint8Array(NOTE_BYTES));
  const excess = [...text.slice(read)].length;
  return excess > 0 ? `The note is too long by ${count(excess, "character")}.` : undefined;
}

/** Notes that begin with "To do:". */
export const tasksOf = (facts: readonly IncidentFact[]) =>
  facts
    .filter((fact) => fact.kind === "note" && TO_DO.test(fact.text))
    .map(({ since: at, by, text }) => ({
      at,
      by,
      text: text.replace(TO_DO, "").replace(/^./u, (c) => c.toUpperCase()),
    }));
