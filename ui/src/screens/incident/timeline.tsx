// What happened in an incident, and what people wrote about it.
import { useRef, useState } from "react";
import { savedName, saveName } from "../../components/acknowledge";
import { ActionButton, NOT_BLANK, useAction } from "../../components/action";
import { ProblemText } from "../../components/block";
import { Fold } from "../../components/fold";
import { Moment } from "../../components/moment";
import { Prose } from "../../components/prose";
import { ReadOnly } from "../../components/read_only";
import { RuleTag } from "../../components/rule_tag";
import { Sign, toneOf } from "../../components/sign";
import { change } from "../../data/client";
import { resources } from "../../data/page";
import { useRights } from "../../data/rights";
import type { IncidentFact, IncidentStory } from "../../data/types";
import { faultOfNote, leftOutOnPaper, timesText, toneOfFact } from "../../judge/timeline";
import { moment, parse, since } from "../../text/time";
import { count } from "../../text/units";

function Words({ entry }: { entry: IncidentFact }) {
  if (entry.kind === "impact") return <b>{entry.text}</b>;
  if (entry.by === null) return <Prose text={entry.text} />;
  const quote = entry.text && `“${entry.text}”`;
  return (
    <>
      <b>{entry.by}</b>
      {entry.kind === "acknowledgement" ? ` acknowledged it${quote && `: ${quote}`}` : `: ${quote}`}
    </>
  );
}

function NoteForm({ story }: { story: IncidentStory }) {
  const { may, namesAuthor } = useRights();
  const field = useRef<HTMLInputElement>(null);
  const action = useAction(async (form) => {
    const [text, by] = [String(form.get("text") ?? ""), String(form.get("by") ?? "")];
    const fault = faultOfNote(text);
    if (fault) throw new Error(fault);
    if (by) saveName(by);
    const path = `/api/v1/incidents/${encodeURIComponent(story.id)}`;
    await change("POST", `${path}/notes`, { text, ...(by ? { by } : {}) }).finally(() => field.current?.focus());
    resources.refresh(path);
    // What was typed meanwhile is the next note.
    if (field.current?.value.startsWith(text)) field.current.value = field.current.value.slice(text.length);
  });
  if (!may("alert", story.cluster)) return <ReadOnly action="alert" cluster={story.cluster} />;
  // An acknowledgement may have asked for the name since this form was shown.
  const fillName = (form: HTMLFormElement | null) => {
    const by = form?.elements.namedItem("by");
    if (by instanceof HTMLInputElement && !by.value) by.value = savedName();
  };
  return (
    <form className="note-form" onSubmit={action.start}>
      <input
        ref={field}
        onFocus={(event) => fillName(event.target.form)}
        name="text"
        required
        aria-label="Note"
        placeholder="Add a note for the team"
        data-key="n"
      />
      {!namesAuthor && (
        <input
          name="by"
          {...NOT_BLANK}
          defaultValue={savedName()}
          autoComplete="name"
          aria-label="Your name"
          placeholder="Your name"
        />
      )}
      <ActionButton action={action} type="submit">
        Add
      </ActionButton>
      <ProblemText problem={action.problem} />
    </form>
  );
}

function AlertList({ story }: { story: IncidentStory }) {
  return (
    <ul className="tape alerts-of">
      {story.alerts.map((alert) => (
        <li key={alert.id}>
          <Sign tone={alert.state === "firing" ? toneOf(alert.severity) : "ok"} />
          <span>
            <Prose text={alert.summary} /> <RuleTag alert={alert} />
          </span>
        </li>
      ))}
    </ul>
  );
}

export function Timeline({ story }: { story: IncidentStory }) {
  // On the day of its start, times have seconds.
  const started = parse(story.started_at) ?? 0;
  const [withAlerts, setWithAlerts] = useState(false);
  const facts = story.facts;
  const minor = leftOutOnPaper(facts);
  return (
    <section className="timeline">
      <div className="head">
        <h2>Timeline</h2>
        <span className="push">
          <Fold open={withAlerts} onToggle={() => setWithAlerts(!withAlerts)}>
            {count(story.alert_count, "alert")}
          </Fold>
        </span>
      </div>
      {withAlerts && <AlertList story={story} />}
      <ol className="tape">
        {facts.map((entry, index) => {
          const tone = toneOfFact(entry);
          const end = timesText(entry, started);
          return (
            <li key={`${entry.since} ${entry.kind} ${index}`} className={minor.has(entry) ? "minor" : undefined}>
              <Moment at={entry.since} now={started} text={entry.is_to_the_minute ? since : moment} />
              {tone === null ? <span /> : <Sign tone={tone} />}
              <span>
                <Words entry={entry} /> {end && <span className="muted unbroken">({end})</span>}
              </span>
            </li>
          );
        })}
        {minor.size > 0 && <li className="on-paper">{minor.size} more in the dashboard</li>}
      </ol>
      <NoteForm story={story} />
    </section>
  );
}
