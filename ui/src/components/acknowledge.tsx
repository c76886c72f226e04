// Acknowledging alerts: reminders and escalation stop until they end.
import { change } from "../data/client";
import { resources } from "../data/page";
import { useRights } from "../data/rights";
import type { Alert } from "../data/types";
import { list } from "../text/units";
import { NOT_BLANK } from "./action";
import { Question } from "./question";
import { ReadOnly } from "./read_only";

const NAME = "etcd-monitor:name";
export const savedName = () => localStorage.getItem(NAME) ?? "";
export const saveName = (name: string) => localStorage.setItem(NAME, name);

/** Asks for a name, unless the login has one. */
export function AuthorField() {
  if (useRights().namesAuthor) return null;
  return (
    <label>
      Your name
      <input name="by" {...NOT_BLANK} defaultValue={savedName()} autoComplete="name" />
    </label>
  );
}

/** The body of a request. The name is remembered for the next form. */
export function authorAndComment(form: FormData) {
  const by = String(form.get("by") ?? "");
  const comment = String(form.get("comment") ?? "");
  if (by) saveName(by);
  return { ...(by ? { by } : {}), ...(comment ? { comment } : {}) };
}

/** An incident is acknowledged as a whole, with its later consequences. */
const targetOf = ({ id, incident_id: incident }: Alert) =>
  incident ? `/api/v1/incidents/${encodeURIComponent(incident)}/ack` : `/api/v1/alerts/${encodeURIComponent(id)}/ack`;

interface Props {
  alerts: readonly Alert[];
  children: string;
  className?: string;
}

const NOTHING_LEFT = "Meanwhile, someone else has acknowledged the problem, or it has ended.";

/** Asks who acknowledges and why. Without alerts, there is no button. */
export function AcknowledgeButton({ alerts, children, className }: Props) {
  const rights = useRights();
  const [first] = alerts;
  if (first && !rights.may("alert", first.cluster)) return null;
  const send = async (form: FormData) => {
    const body = authorAndComment(form);
    try {
      for (const target of new Set(alerts.map(targetOf))) await change("POST", target, body);
    } finally {
      resources.refresh("/api/v1/alerts");
      resources.refresh("/api/v1/incidents");
    }
  };
  return (
    <Question
      text={children}
      title={children}
      effect={`Stops reminders and escalation until ${alerts.length === 1 ? "the alert is" : "the alerts are"} resolved.`}
      confirm="Acknowledge"
      onConfirm={send}
      className={className}
      shortcut="a"
      obsolete={first ? undefined : NOTHING_LEFT}
    >
      <AuthorField />
      <label>
        Comment
        <input name="comment" placeholder="what you are doing about it" />
      </label>
    </Question>
  );
}

/** Below the headline: "ann is working on it: “new disk”", or who was notified. */
export function peopleText(alerts: readonly Alert[]): string {
  if (alerts.length === 0) return "";
  const people = new Set(alerts.flatMap((alert) => alert.acknowledgement?.by ?? []));
  if (alerts.every((alert) => alert.acknowledgement)) {
    const comment = alerts.map((alert) => alert.acknowledgement?.comment).find(Boolean);
    const who = `${list([...people])} ${people.size === 1 ? "is" : "are"} working on it`;
    return comment ? `${who}: “${comment}”` : `${who}.`;
  }
  const channels = [...new Set(alerts.flatMap((alert) => alert.notified ?? []))];
  const notified =
    channels.length === 0 ? "" : ` ${list(channels)} ${channels.length === 1 ? "was" : "were"} notified.`;
  return `Not acknowledged.${notified}`;
}

/** In the headline: one button for all alerts without an acknowledgement. */
export function AcknowledgeAll({ alerts }: { alerts: readonly Alert[] }) {
  const open = alerts.filter((alert) => !alert.acknowledgement);
  return (
    <>
      <AcknowledgeButton alerts={open}>Acknowledge</AcknowledgeButton>
      {open[0] && <ReadOnly action="alert" cluster={open[0].cluster} />}
    </>
  );
}
