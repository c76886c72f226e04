// How long it took until an incident was reported, acknowledged and over.
import type { ReactNode } from "react";
import type { IncidentStory } from "../../data/types";
import { afterText, problemLength } from "../../text/incident";
import { clock, parse, utc } from "../../text/time";
import { UNKNOWN } from "../../text/units";

interface StepProps {
  name: string;
  began: number;
  /** Seconds from the beginning of the incident. */
  after: number | null;
  /** Shown if there is no such time. */
  otherwise?: string;
  note?: string;
}

function Step({ name, began, after, otherwise = "never", note = "" }: StepProps) {
  const time = after === null ? undefined : began + after * 1000;
  return (
    <div>
      <dt>{name}</dt>
      <dd>{after === null ? otherwise : afterText(after)}</dd>
      <dd title={time === undefined ? undefined : utc(time)}>
        {[time === undefined ? "" : clock(time), note].filter(Boolean).join(", ") || UNKNOWN}
      </dd>
    </div>
  );
}

function Budget({ story }: { story: IncidentStory }) {
  const { budget_left_seconds: left, budget_seconds: whole, budget_period_seconds: period } = story;
  const minutes = (seconds: number) => Math.round(seconds / 60);
  const text: ReactNode =
    left === null || whole === null
      ? UNKNOWN
      : left <= 0
        ? `none of ${minutes(whole)} min`
        : `${minutes(left)} of ${minutes(whole)} min`;
  return (
    <div>
      <dt>Error budget left</dt>
      <dd>{text}</dd>
      <dd>availability{period === null ? "" : `, ${Math.round(period / 86_400)} days`}</dd>
    </div>
  );
}

export function Times({ story }: { story: IncidentStory }) {
  const { acknowledgement, impact_after_seconds: impact } = story;
  const began = parse(story.began_at) ?? 0;
  const later = story.is_end_unobserved ? "or later, while the monitor was stopped" : "";
  // The list of incidents has this length.
  const length = impact !== null && impact >= 1 && problemLength(story);
  const start = length ? `${length} after applications were first affected` : "";
  return (
    <dl className="facts five">
      <Step name="Alert sent" began={began} after={story.notified_after_seconds} note={story.notified.join(", ")} />
      <Step name="Acknowledged" began={began} after={story.acknowledged_after_seconds} note={acknowledgement?.by} />
      <Step
        name="Problem ended"
        began={began}
        after={story.recovered_after_seconds}
        otherwise="unknown"
        note={[later, start].filter(Boolean).join(", ")}
      />
      <Step name="All alerts resolved" began={began} after={story.resolved_after_seconds} />
      <Budget story={story} />
    </dl>
  );
}
