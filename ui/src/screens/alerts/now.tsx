// What fires now, one row for each incident, with its alerts folded below it.
import { useMemo, useState } from "react";
import { alertAddress, incidentAddress, setParameters, useView } from "../../address";
import { AcknowledgeButton } from "../../components/acknowledge";
import { Age } from "../../components/age";
import { Fold } from "../../components/fold";
import { useHeldOrder } from "../../components/held_order";
import { Progress } from "../../components/level";
import { Link } from "../../components/link";
import { Name } from "../../components/name";
import { Prose } from "../../components/prose";
import { Rows } from "../../components/rows";
import { RuleTag } from "../../components/rule_tag";
import { Sign, toneOf } from "../../components/sign";
import { useIncidents } from "../../data/incidents";
import { MINUTE, useNow } from "../../data/page";
import { useRights } from "../../data/rights";
import { useActiveSilences, useSilenced } from "../../data/silences";
import type { Alert, Headline, Incident, Rule } from "../../data/types";
import { wordsOf } from "../../judge/headline";
import { hasEnded, type OpenIncident, openIncidents, pendingOf } from "../../judge/incidents";
import { informationalOf, notNotifiedOf } from "../../judge/severity";
import { groupSilences, isSpecific, mutes, silenceText } from "../../judge/silence";
import { againstLimit } from "../../judge/values";
import { currentCause, problemLength } from "../../text/incident";
import { parse, secondsSince, since } from "../../text/time";
import { age, count, UNKNOWN } from "../../text/units";
import { EndSilence } from "./silences";

interface Props {
  cluster: string | null;
  alerts: readonly Alert[];
  rules: readonly Rule[];
  selected: string | undefined;
  onSilence: (alerts: readonly Alert[]) => void;
}

const NO_INCIDENTS: readonly Incident[] = [];
const idOf = (incident: OpenIncident) => incident.id;
const idOfAlert = (alert: Alert) => alert.id;

export function Now({ cluster, alerts, rules, selected, onSilence }: Props) {
  const withInfo = useView().parameters.has("info");
  const known = useIncidents({ cluster, state: "open", severity: "warning" }).data?.incidents ?? NO_INCIDENTS;
  const shown = useMemo(() => alerts.filter((alert) => withInfo || alert.severity !== "info"), [alerts, withInfo]);
  const all = useMemo(() => openIncidents(shown, known), [shown, known]);
  const incidents = useMemo(() => all.filter((each) => !hasEnded(each)), [all]);
  const ended = all.filter(hasEnded);
  const { pending, foldedInto } = useMemo(() => pendingOf(shown), [shown]);
  const order = useHeldOrder(incidents, idOf);
  const rowsOf = (incident: OpenIncident) => (
    <IncidentRows {...{ incident, selected, onSilence }} related={incident.alerts.flatMap(foldedInto)} />
  );
  const firingInfos = informationalOf(alerts).length;
  const infos = alerts.length - alerts.filter((alert) => alert.severity !== "info").length;
  return (
    <div>
      {all.length === 0 && (
        <p className="section">
          {infos > 0 && !withInfo ? "No warning or critical alerts are firing." : "No alerts are firing."}
        </p>
      )}
      {shown.length > 0 && (
        <table className="firing" {...order.handlers}>
          <thead>
            <tr>
              <th>Cluster</th>
              <th>Problem</th>
              <th className="num">Duration</th>
              <th className="num">Notified</th>
            </tr>
          </thead>
          {incidents.length > 0 && (
            <>
              <Title text="Firing" number={incidents.length} />
              <Rows rows={order.shown} columns={4} height={54} keyOf={idOf}>
                {rowsOf}
              </Rows>
            </>
          )}
          {pending.length > 0 && (
            <>
              <Title text="Pending" number={pending.length} />
              <Rows rows={pending} columns={4} height={54} keyOf={idOfAlert}>
                {(alert) => (
                  <Pending
                    {...{ alert, onSilence }}
                    related={foldedInto(alert)}
                    rule={rules.find((rule) => rule.name === alert.rule && rule.cluster === alert.cluster)}
                  />
                )}
              </Rows>
            </>
          )}
          {ended.length > 0 && (
            <>
              <Title text="Ended" number={ended.length} note="the alerts resolve if the problem does not return" />
              <Rows rows={ended} columns={4} height={54} keyOf={idOf}>
                {rowsOf}
              </Rows>
            </>
          )}
        </table>
      )}
      {infos > 0 && (
        <p className="section">
          <button type="button" className="plain" onClick={() => setParameters({ info: withInfo ? null : "1" }, true)}>
            {withInfo
              ? "Hide informational alerts"
              : `Show informational alerts (${firingInfos} firing, ${infos - firingInfos} pending)`}
          </button>
        </p>
      )}
    </div>
  );
}

function Title({ text, number, note }: { text: string; number: number; note?: string }) {
  return (
    <tbody>
      <tr className="kind">
        <th colSpan={4} scope="rowgroup">
          <h2>
            {text} <span className="muted">{number}</span> {note && <small>{note}</small>}
          </h2>
        </th>
      </tr>
    </tbody>
  );
}

function Words({ headline, href }: { headline: Headline; href: string }) {
  const { text, impact, inUtc } = wordsOf(headline, useNow(MINUTE));
  return (
    <span title={inUtc}>
      <Link href={href} data-row>
        <b>{text}</b>
      </Link>{" "}
      {impact}
    </span>
  );
}

/** The event stream lists an alert before the list of its cluster says who was notified. */
function notifiedText(alerts: readonly Alert[]): string {
  const channels = [...new Set(alerts.flatMap((alert) => alert.notified ?? []))];
  return channels.join(", ") || (alerts.every((alert) => alert.notified) ? "not sent" : UNKNOWN);
}

interface SilenceProps {
  /** Of one problem, the leading one first. */
  alerts: readonly [Alert, ...Alert[]];
  canSilence: boolean;
  onSilence: Props["onSilence"];
}

function SilenceButtons({ alerts, canSilence, onSilence }: SilenceProps) {
  const [lead] = alerts;
  const { cluster } = lead;
  const groups = groupSilences(useActiveSilences(cluster));
  // A silence for a whole cluster, or by a pattern, is about more than this problem.
  const own = groups.filter((group) => isSpecific(group) && alerts.some((alert) => mutes(group, alert))).flat();
  if (!useRights().may("alert", cluster)) return null;
  if (!canSilence || (mutes(own, lead) && lead.state === "pending"))
    return own.length > 0 && <EndSilence parts={own} />;
  return (
    <button type="button" className="plain" onClick={() => onSilence(alerts)}>
      Silence
    </button>
  );
}

/** Who works on it, and for how long no message is sent. */
function Handling({ incident }: { incident: OpenIncident }) {
  const now = useNow(MINUTE);
  const known = incident.known?.acknowledgement;
  const until = parse(known?.until);
  const silenced = useSilenced(incident.alerts[0]?.cluster ?? "", incident.id);
  const working = known && `${known.by} is working on it${until === undefined ? "" : ` until ${since(until, now)}`}`;
  const muted = incident.alerts.every((alert) => alert.muted_by) && incident.alerts[0]?.muted_by;
  const text = [working, silenced ?? notNotifiedOf(incident.alerts) ?? (!known && muted)].filter(Boolean).join(". ");
  return text ? <span>{text}</span> : null;
}

interface RowProps {
  incident: OpenIncident;
  /** Pending alerts of the same problems. */
  related: readonly Alert[];
  selected: string | undefined;
  onSilence: (alerts: readonly Alert[]) => void;
}

function IncidentRows({ incident, related, selected, onSilence }: RowProps) {
  const [open, setOpen] = useState(false);
  const { alerts, headline, known } = incident;
  const [first] = alerts;
  if (!first) return null;
  const isOver = hasEnded(incident);
  const unacknowledged = isOver || known?.acknowledgement ? [] : alerts.filter((alert) => !alert.acknowledgement);
  const marked = alerts.some((alert) => alert.id === selected) ? "selected" : "";
  const current = known && !isOver ? currentCause(known) : null;
  const length = known && problemLength(known);
  // An outage that has returned is as old as its headline says.
  const began = headline.since ?? known?.problem_began_at ?? first.pending_since;
  const label = current?.certainty === "possible" ? "possible cause" : "cause";
  const cause = current ? `${label}: ${current.text}` : <code>{first.rule}</code>;
  return (
    <>
      <tr className={`row ${marked} ${isOver ? "muted" : ""}`}>
        <td>
          <Sign tone={isOver ? "info" : toneOf(headline.tone)} />
          <Name text={first.cluster} />
        </td>
        <td className="wrap">
          <Words headline={headline} href={known ? incidentAddress(incident.id) : alertAddress(first.id)} />
        </td>
        <td className="num">{length ?? (isOver ? UNKNOWN : <Age since={began} />)}</td>
        <td className="num">{notifiedText(alerts)}</td>
      </tr>
      <tr className={`more ${marked}`}>
        <td />
        <td className="wrap">
          <Fold open={open} onToggle={() => setOpen(!open)}>
            {count(alerts.length, "alert")}
            {related.length > 0 && `, ${related.length} more pending`} · {cause}
          </Fold>
        </td>
        <td colSpan={2} className="num">
          <Handling incident={incident} />
          <AcknowledgeButton alerts={unacknowledged} className="plain">
            Acknowledge
          </AcknowledgeButton>
          <SilenceButtons
            alerts={[first, ...alerts.slice(1), ...related]}
            canSilence={!isOver && alerts.some((alert) => !alert.muted_by)}
            onSilence={onSilence}
          />
        </td>
      </tr>
      {open && [...alerts, ...related].map((alert) => <Symptom key={alert.id} alert={alert} />)}
    </>
  );
}

/** After the end of its problem, the summary of an alert is outdated. */
const textOf = ({ problem_ended_at: ended, headline, summary }: Alert) =>
  ended ? wordsOf(headline, Date.parse(ended)).text : summary;

function Symptom({ alert }: { alert: Alert }) {
  const { cluster, subject, value, threshold, unit, problem_ended_at: ended } = alert;
  const measured = !ended && value !== null && threshold !== null ? ` · ${againstLimit(value, threshold, unit)}` : "";
  return (
    <tr className="symptom">
      <td>{subject !== cluster && <Name text={subject} />}</td>
      <td className="wrap">
        <Prose text={textOf(alert)} cluster={cluster} /> <RuleTag alert={alert} />
        {measured}
      </td>
      <td className="num">{ended ? "ended" : alert.firing_since ? <Age since={alert.firing_since} /> : "pending"}</td>
      <td className="num">{notifiedText([alert])}</td>
    </tr>
  );
}

function Pending({
  alert,
  related,
  rule,
  onSilence,
}: {
  alert: Alert;
  related: readonly Alert[];
  rule: Rule | undefined;
  onSilence: RowProps["onSilence"];
}) {
  const [open, setOpen] = useState(false);
  const now = useNow();
  const silences = useActiveSilences(alert.cluster).filter((silence) => mutes([silence], alert));
  const waited = secondsSince(alert.pending_since, now) ?? 0;
  const wait = alert.problem_ended_at ? 0 : (rule?.for_seconds ?? 0);
  const countdown =
    wait > waited ? `fires in ${age(wait - waited)}` : rule ? "fires soon" : "fires if the problem lasts";
  return (
    <>
      <tr className="row waits">
        <td>
          <Sign tone={alert.problem_ended_at ? "info" : toneOf(alert.severity)} />
          <Name text={alert.cluster} />
        </td>
        <td className="wrap">
          <Prose text={textOf(alert)} cluster={alert.cluster} /> <RuleTag alert={alert} isRow />
        </td>
        <td className="num">{age(waited)}</td>
        <td className="num">{UNKNOWN}</td>
      </tr>
      <tr className="more">
        <td />
        <td>
          {wait > 0 && <Progress part={waited / wait} />}{" "}
          {alert.problem_ended_at ? "fires only if the problem returns" : countdown}{" "}
          {related.length > 0 && (
            <Fold open={open} onToggle={() => setOpen(!open)}>
              {count(related.length, "related alert")}
            </Fold>
          )}
        </td>
        <td colSpan={2} className="num">
          {silences.length > 0 && <span>{silenceText(silences, now)}</span>}
          <SilenceButtons alerts={[alert, ...related]} canSilence onSilence={onSilence} />
        </td>
      </tr>
      {open && related.map((each) => <Symptom key={each.id} alert={each} />)}
    </>
  );
}
