// The first lines of an incident: what it means, who works on it, and how to share it.
import { AcknowledgeButton } from "../../components/acknowledge";
import { CopyLink } from "../../components/copy_link";
import { CopyText } from "../../components/copy_text";
import { HeadlineSection, usePresent } from "../../components/headline";
import { quorumOf } from "../../components/quorum_bar";
import { ReadOnly } from "../../components/read_only";
import { useStatus } from "../../data/cluster";
import { MINUTE, useNow } from "../../data/page";
import { useRights } from "../../data/rights";
import { useSilenced } from "../../data/silences";
import type { IncidentStory } from "../../data/types";
import { incidentText } from "../../text/incident";
import { clock, date, minute, parse, sameDay, since, utc } from "../../text/time";
import { list } from "../../text/units";

/** Milliseconds: the alerts of one fault notice it this far apart. */
const NOTICED_WITHIN = 10_000;

interface Props {
  story: IncidentStory;
}

function Share({ story }: Props) {
  const now = useNow(MINUTE);
  return (
    <>
      <CopyLink />
      <CopyText text={() => incidentText(story, location.href, now)}>Copy as text</CopyText>
    </>
  );
}

function peopleText(story: IncidentStory, now: number): string {
  const { acknowledgement: known, notified, notified_at: at } = story;
  if (known) return `${known.by} is working on it${known.comment ? `: “${known.comment}”` : "."}`;
  if (notified.length === 0) return `Not acknowledged.${story.not_notified ? "" : " No notification was sent."}`;
  const verb = notified.length === 1 ? "was" : "were";
  const [first, last] = [at, story.last_notified_at ?? at].map((time) => since(parse(time) ?? now, now));
  const when = first === last ? ` at ${first}` : `, first at ${first} and last at ${last}`;
  return `Not acknowledged. ${list(notified)} ${verb} notified${when}.`;
}

interface OpenProps extends Props {
  /** Its problems have ended, and its alerts only wait to resolve. */
  isOver: boolean;
  silencing: boolean;
  onSilence: () => void;
}

export function OpenTop({ story, isOver, silencing, onSilence }: OpenProps) {
  const { may } = useRights();
  const now = useNow(MINUTE);
  const silenced = useSilenced(story.cluster, story.id);
  const note = [silenced && `${silenced}.`, peopleText(story, now), story.not_notified].filter(Boolean).join(" ");
  const started = parse(story.problem_began_at) ?? now;
  const firstSign = parse(story.began_at) ?? started;
  const firing = isOver ? [] : story.alerts.filter((alert) => alert.state === "firing");
  const status = useStatus(story.cluster).data;
  return (
    <HeadlineSection
      headline={usePresent(isOver ? { ...story.headline, tone: "ok" } : story.headline)}
      at={status?.timestamp ?? null}
      quorum={quorumOf(status)}
      note={isOver ? undefined : note}
    >
      <div className="buttons">
        <AcknowledgeButton alerts={story.acknowledgement ? [] : firing}>Acknowledge</AcknowledgeButton>
        <Share story={story} />
        {firing.length > 0 && !silenced && may("alert", story.cluster) && (
          <button type="button" aria-expanded={silencing} onClick={onSilence}>
            Silence
          </button>
        )}
      </div>
      <p>
        Incident {story.id}, since <time title={utc(started)}>{clock(started)}</time>
        {story.is_start_unobserved && " or earlier"}
        {started - firstSign >= NOTICED_WITHIN && ` (first signs at ${clock(firstSign)})`}
      </p>
      {!story.acknowledgement && <ReadOnly action="alert" cluster={story.cluster} />}
    </HeadlineSection>
  );
}

export function EndedTop({ story }: Props) {
  // Its alerts resolve minutes after the problem has ended.
  const [started, ended] = [parse(story.began_at) ?? 0, parse(story.problem_ended_at ?? story.ended_at) ?? 0];
  const from = `${date(started)}, ${minute(started)}${story.is_start_unobserved ? " or earlier" : ""}`;
  const to = sameDay(started, ended) ? minute(ended) : `${date(ended)}, ${minute(ended)}`;
  return (
    <HeadlineSection
      headline={story.headline}
      note={`Incident ${story.id} on ${story.cluster}, ${from} to ${to}${story.is_end_unobserved ? " or later" : ""}. Resolved.`}
    >
      <div className="buttons">
        <Share story={story} />
        <button type="button" onClick={() => print()}>
          Print
        </button>
      </div>
    </HeadlineSection>
  );
}
