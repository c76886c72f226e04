// One alert: what it means, what to do, and what has happened.
import { useState } from "react";
import { alertAddress } from "../address";
import { AcknowledgeButton } from "../components/acknowledge";
import { Block } from "../components/block";
import { CopyLink } from "../components/copy_link";
import { Explanation } from "../components/explanation";
import { Link } from "../components/link";
import { Moment } from "../components/moment";
import { NextStep } from "../components/next_step";
import { OutageNote } from "../components/outage_note";
import { Prose } from "../components/prose";
import { ReadOnly } from "../components/read_only";
import { CurrentRepair } from "../components/repair";
import { Runbook } from "../components/runbook";
import { Sign, toneOf } from "../components/sign";
import { usePageTitle } from "../components/title";
import { UnusualSeries } from "../components/unusual_series";
import { useAlertStory, useAlerts, useMembers } from "../data/cluster";
import { HOUR } from "../data/history";
import { useNow } from "../data/page";
import { useRights } from "../data/rights";
import { useRules } from "../data/rules";
import { useActiveSilences } from "../data/silences";
import type { Alert, AlertStory } from "../data/types";
import { wordsOf } from "../judge/headline";
import type { Tone } from "../judge/member";
import { matchersOf, silencedText } from "../judge/silence";
import { sentence } from "../text/sentence";
import { secondsSince, since } from "../text/time";
import { age } from "../text/units";
import { AlertChart } from "./alert_chart";
import { SilenceForm } from "./alerts/silence_form";

const LAST_DAY = { length: 24 * HOUR, end: null };
const WAITS_TO_RESOLVE = "The alert resolves by itself if the problem does not return.";
const WAITS_FOR_RETURN = "The alert fires only if the problem returns.";

interface Step {
  at: string;
  tone: Tone;
  text: string;
}

/** `shown` is the summary below the title, which the steps do not repeat. */
function stepsOf({ transitions, deliveries }: AlertStory, shown: string | null): Step[] {
  const steps: Step[] = transitions.map((each) => ({
    at: each.at,
    tone: each.what === "resolved" ? "ok" : each.what === "pending" ? "info" : toneOf(each.severity),
    text:
      each.what === "resolved"
        ? each.summary === shown
          ? each.what
          : each.summary
        : `${each.what} (${each.severity})${each.summary === shown ? "" : `: ${each.summary}`}`,
  }));
  for (const each of deliveries) {
    const delivered = each.result === "delivered";
    const text = delivered
      ? `${each.channel} notified, ${each.took_ms} ms`
      : `${each.channel}: ${each.why ?? each.result}`;
    steps.push({ at: each.at, tone: delivered ? "ok" : "warn", text });
  }
  return steps.sort((a, b) => b.at.localeCompare(a.at));
}

/** The notifications that follow unless the alert is acknowledged. */
function Upcoming({ story, now }: { story: AlertStory; now: number }) {
  const rows = [
    ["Reminder, unless acknowledged", story.next_reminder_at],
    ["Escalation, unless acknowledged", story.next_escalation_at],
  ].filter(([, at]) => at);
  if (rows.length === 0) return null;
  return (
    <>
      <h2>Upcoming notifications</h2>
      <table className="brief">
        <tbody>
          {rows.map(([text, at]) => (
            <tr key={text}>
              <td>{text}</td>
              <td className="num">
                <Moment at={at ?? null} now={now} text={since} />
              </td>
            </tr>
          ))}
        </tbody>
      </table>
    </>
  );
}

function stateOf({ state, firing_since, pending_since }: Alert, endedAt: string | null | undefined, now: number) {
  if (endedAt) return `${state === "resolved" ? "Resolved" : "Ended"} at ${since(Date.parse(endedAt), now)}`;
  return `${state === "pending" ? "Pending" : "Firing"} for ${age(secondsSince(firing_since ?? pending_since, now))}`;
}

function Content({ story }: { story: AlertStory }) {
  const now = useNow();
  const { alert } = story;
  const { may } = useRights();
  const [silencing, setSilencing] = useState(false);
  const [explaining, setExplaining] = useState(false);
  const members = useMembers(alert.cluster).data?.members ?? [];
  const alerts = useAlerts(alert.cluster).data?.alerts;
  const rule = useRules(alert.cluster).data?.rules.find((each) => each.name === alert.rule);
  const fresh = alerts?.find((each) => each.id === alert.id) ?? alert;
  const silenced = silencedText([{ ...alert, muted_by: story.muted_by }], useActiveSilences(alert.cluster), now);
  const muted = silenced ? `${silenced}.` : (story.not_notified ?? (story.muted_by && `Muted: ${story.muted_by}`));
  const leader = alerts?.find((each) => each.id === fresh.folded_into);
  const subject = alert.subject && alert.subject !== alert.cluster ? ` · ${alert.subject}` : "";
  const begun = alert.firing_since ?? alert.pending_since;
  // The history does not record the end of an alert that never fired, so its last state is still "pending".
  const isDropped = alert.state === "pending" && alerts !== undefined && fresh === alert;
  const endedAt = alert.state === "resolved" ? alert.resolved_at : fresh.problem_ended_at;
  const ended = isDropped || Boolean(endedAt);
  const title = isDropped ? "This alert did not fire." : wordsOf(fresh.headline, now).text;
  const state = isDropped ? "It is no longer pending" : stateOf(alert, endedAt, now);
  const hasSummary = !ended || alert.state === "resolved";
  const outlook = isDropped ? "" : alert.state === "pending" ? WAITS_FOR_RETURN : WAITS_TO_RESOLVE;
  const text = hasSummary ? `${sentence(fresh.summary)} ${sentence(fresh.detail)}` : outlook;
  const needsOwner = alert.state === "firing" && !ended && !story.acknowledgement;
  const steps = stepsOf(story, hasSummary ? fresh.summary : null);
  usePageTitle(`${alert.rule}${subject} · ${alert.cluster}`);
  return (
    <>
      <div className="title">
        <div>
          <h1>
            <Sign tone={ended ? "ok" : toneOf(alert.severity)} />
            {title} <span>{state}.</span>
          </h1>
          <p>
            <Prose text={text} /> <span className="chip">{alert.rule}</span>
          </p>
          {leader && !ended && (
            <p>
              This is part of another problem, which has the next step:{" "}
              <Link href={alertAddress(leader.id)}>{wordsOf(leader.headline, now).text}</Link>
            </p>
          )}
          {story.acknowledgement && (
            <p>
              {story.acknowledgement.by} acknowledged it
              {story.acknowledgement.comment ? `: “${story.acknowledgement.comment}”` : ""}.
            </p>
          )}
          {fresh.headline.tone !== "critical" && !ended && !leader && <OutageNote cluster={alert.cluster} />}
          {muted && <p>{muted}</p>}
        </div>
        <div className="push">
          <AcknowledgeButton alerts={needsOwner ? [alert] : []} className="first">
            Acknowledge
          </AcknowledgeButton>
          {alert.state !== "resolved" && !isDropped && !silenced && may("alert", alert.cluster) && (
            <button type="button" onClick={() => setSilencing(!silencing)} aria-expanded={silencing}>
              Silence
            </button>
          )}
          <button type="button" onClick={() => setExplaining(!explaining)} aria-expanded={explaining}>
            What happened before?
          </button>
          <CopyLink />
        </div>
      </div>
      {alert.state !== "resolved" && <ReadOnly action="alert" cluster={alert.cluster} />}
      <div className="with-aside wide">
        <div>
          {explaining && begun && <Explanation cluster={alert.cluster} at={begun} now={now} />}
          {fresh.next?.text && !ended && !leader && <NextStep advice={fresh.next} finding={undefined} />}
          {alert.rule === "Anomaly" && <UnusualSeries cluster={alert.cluster} window={LAST_DAY} />}
          {alert.rule.startsWith("Repair") && <CurrentRepair cluster={alert.cluster} />}
          <Runbook rule={alert.rule} subject={{ cluster: alert.cluster, member: alert.labels.member_id }} />
        </div>
        <div className="aside">
          {silencing && (
            <SilenceForm
              silences={[matchersOf(alert)]}
              alerts={alerts ?? [alert]}
              onClose={() => setSilencing(false)}
            />
          )}
          {fresh.metric && <AlertChart alert={fresh} metric={fresh.metric} rule={rule} members={members} />}
          <h2>Timeline</h2>
          <ol className="tape">
            {steps.map((step, index) => (
              <li key={`${step.at} ${index}`}>
                <Moment at={step.at} now={now} />
                <Sign tone={step.tone} />
                <span>
                  <Prose text={step.text} />
                </span>
              </li>
            ))}
          </ol>
          <Upcoming story={story} now={now} />
        </div>
      </div>
    </>
  );
}

export function AlertScreen({ id }: { id: string }) {
  return <Block of={useAlertStory(id)}>{(story) => <Content story={story} />}</Block>;
}
