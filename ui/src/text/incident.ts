// An incident as text for a chat or a ticket.
import type { Headline, Incident, IncidentOutage, IncidentStory } from "../data/types";
import { moment, parse, since, utc, zone } from "./time";
import { exact, UNKNOWN } from "./units";

const MARKS: Record<Headline["tone"], string> = { critical: "✕ ", warning: "▲ ", notice: "▲ ", unknown: "? ", ok: "" };

/** Readers of a chat may be in other time zones: "01:48 CET (00:48 UTC)". */
function inTwoZones(time: number, now: number): string {
  const name = zone(time);
  return name === "UTC" ? `${since(time, now)} UTC` : `${since(time, now)} ${name} (${utc(time).slice(11, 16)} UTC)`;
}

/** "✕ ledger: Quorum is lost. All writes have failed since 01:48 CET (00:48 UTC)." */
export function firstLine({ cluster, headline }: Pick<IncidentStory, "cluster" | "headline">, now: number): string {
  const words = `${headline.text} ${headline.impact}`.replace(/\{(since|until)\}/g, (_, name: "since" | "until") => {
    const time = parse(headline[name]);
    return time === undefined ? UNKNOWN : inTwoZones(time, now);
  });
  return `${MARKS[headline.tone]}${cluster}: ${words}`;
}

/** The time from the beginning of an incident to one of its steps. */
export const afterText = (seconds: number): string => (seconds < 1 ? "within 1 s" : `after ${exact(seconds)}`);

type BlindSpots = Pick<Incident, "is_start_unobserved" | "is_end_unobserved">;

export const hasBlindSpot = (incident: BlindSpots) => incident.is_start_unobserved || incident.is_end_unobserved;

/** A length of an incident, which is a minimum if the monitor was not running at its start or its end. */
export const lengthText = (incident: BlindSpots, seconds: number) =>
  `${hasBlindSpot(incident) ? "at least " : ""}${exact(seconds)}`;

/** How long the problem in the headline lasted; undefined: it has not ended. */
export const problemLength = (incident: BlindSpots & Pick<Incident, "problem_seconds">): string | undefined =>
  incident.problem_seconds === null ? undefined : lengthText(incident, Math.max(1, incident.problem_seconds));

const CAUSE_LABELS = { possible: "Possible cause", likely: "Most likely cause", certain: "Cause" };

export const causeLabel = (cause: { certainty: keyof typeof CAUSE_LABELS } | null): string =>
  CAUSE_LABELS[cause?.certainty ?? "certain"];

/** A cause can end before its incident. */
export const currentCause = ({ likely_cause: cause }: Pick<IncidentStory, "likely_cause">) =>
  cause?.ended_at ? null : cause;

/** The outages of an incident that has several: its cause is only that of one. An older monitor lists none. */
export const severalOutages = ({ outages = [] }: Pick<IncidentStory, "outages">) => (outages.length > 1 ? outages : []);

/** "14:02:07, for 29 s" */
export function outageTime({ since: from, seconds }: IncidentOutage, now: number): string {
  const start = moment(parse(from) ?? now, now);
  return seconds === null ? `Since ${start}` : `At ${start}, for ${exact(seconds)}`;
}

export const outageCause = ({ cause, certainty }: IncidentOutage): string =>
  cause && certainty ? `${causeLabel({ certainty })}: ${cause}` : "No cause was diagnosed.";

/** The monitor looks for what has ended an incident within this time. */
const ANALYSED_WITHIN = 120_000;

export function resolutionText(story: Pick<IncidentStory, "ended_by" | "ended_at">, now: number): string {
  const ended = parse(story.ended_at);
  if (story.ended_by) return story.ended_by;
  if (ended === undefined) return "The incident closes when its alerts resolve.";
  return now - ended < ANALYSED_WITHIN ? "Not known yet." : "Unknown.";
}

export function incidentText(incident: IncidentStory, link: string, now: number): string {
  const { acknowledgement, ended_at: ended, likely_cause: cause, next, ended_by: end } = incident;
  const people = acknowledgement ? `${acknowledgement.by} is working on it.` : "Not acknowledged.";
  const outages = severalOutages(incident);
  const lines = [
    firstLine(incident, now),
    outages.length > 0 && `${outages.length} outages (times in ${zone(now)}):`,
    ...outages.map((outage) => `- ${outageTime(outage, now)}. ${outageCause(outage)}`),
    outages.length === 0 && cause && `${causeLabel(cause)}${cause.ended_at && !ended ? " (ended)" : ""}: ${cause.text}`,
    ended ? end && `Resolution: ${end}` : next && `Next step: ${next.text}`,
    !ended && people,
    link,
  ];
  return lines.filter(Boolean).join("\n");
}
