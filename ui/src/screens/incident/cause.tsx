// The cause with the values that show it, or else what was measured at the same time.
import { useState } from "react";
import { Explanation } from "../../components/explanation";
import { THIS_MONITOR } from "../../data/cluster";
import { MINUTE, useNow } from "../../data/page";
import type { IncidentEvidence, IncidentOutage, IncidentStory } from "../../data/types";
import { causeLabel, currentCause, outageCause, outageTime, severalOutages } from "../../text/incident";
import { moment, parse, utc } from "../../text/time";
import { digits, duration, size } from "../../text/units";

function valueText(value: number, unit: IncidentEvidence["unit"]): string {
  switch (unit) {
    case "bytes":
      return size(value);
    case "bytes_per_second":
      return `${size(value)} per second`;
    case "seconds":
      return duration(value);
    case "per_second":
      return `${digits(value)} per second`;
    case "ratio":
      return `${digits(value * 100, 2)} %`;
    default:
      return digits(value);
  }
}

function Evidence({ evidence, now }: { evidence: IncidentEvidence; now: number }) {
  const { text, before, now: value, unit } = evidence;
  const at = parse(evidence.at);
  const isValue = before !== null && value !== null;
  return (
    <tr>
      <td className="wrap">{isValue || at !== undefined || text.endsWith(".") ? text : `${text}.`}</td>
      <td className="num" title={at === undefined ? undefined : `since ${utc(at)}`}>
        {isValue
          ? `${valueText(before, unit)} → ${valueText(value, unit)}`
          : at !== undefined && `since ${moment(at, now)}`}
      </td>
    </tr>
  );
}

const FIRST_OUTAGES = 5;

function Outages({ title, outages }: { title: string; outages: readonly IncidentOutage[] }) {
  const now = useNow(MINUTE);
  const [showsAll, setShowsAll] = useState(false);
  const shown = showsAll ? outages : outages.slice(-FIRST_OUTAGES);
  return (
    <>
      <h2>{title}</h2>
      {shown.length < outages.length && (
        <button type="button" className="plain" onClick={() => setShowsAll(true)}>
          Show the earlier ones
        </button>
      )}
      {shown.map((outage) => (
        <p key={outage.since}>
          <b>{outageTime(outage, now)}.</b> {outageCause(outage)}
        </p>
      ))}
    </>
  );
}

function Diagnosis({ story }: { story: IncidentStory }) {
  const now = useNow(MINUTE);
  const { likely_cause: cause } = story;
  const evidence = cause?.evidence ?? story.changes ?? [];
  const none = story.ended_at === null ? "No cause has been diagnosed yet." : "No cause was diagnosed.";
  const text = cause ? cause.text : `${none}${evidence.length > 0 ? " Meanwhile:" : ""}`;
  const ended = parse(cause?.ended_at ?? null);
  return (
    <>
      <h2>
        {causeLabel(cause)}
        {ended !== undefined && <small> ended {moment(ended, now)}</small>}
      </h2>
      <p className={ended === undefined ? undefined : "second"}>
        {ended === undefined ? text : `The diagnosis was: “${text}”`}
      </p>
      {ended !== undefined && evidence.length > 0 && <p className="second">The evidence at that time:</p>}
      {evidence.length > 0 && (
        <table className="evidence">
          <tbody>
            {evidence.map((each) => (
              <Evidence key={`${each.text} ${each.at}`} evidence={each} now={now} />
            ))}
          </tbody>
        </table>
      )}
    </>
  );
}

/** While a cause is current, it has the place of the outages. */
export function EarlierOutages({ story }: { story: IncidentStory }) {
  const ended = severalOutages(story).filter(({ until }) => until !== null);
  if (!currentCause(story) || ended.length === 0) return null;
  return (
    <section className="section">
      <Outages title="Earlier outages" outages={ended} />
    </section>
  );
}

export function Cause({ story }: { story: IncidentStory }) {
  const now = useNow(MINUTE);
  const [explaining, setExplaining] = useState(false);
  const { cluster, headline, started_at: started } = story;
  const outages = severalOutages(story);
  return (
    <div>
      {outages.length === 0 || currentCause(story) ? (
        <Diagnosis story={story} />
      ) : (
        <Outages title={`${outages.length} outages`} outages={outages} />
      )}
      {cluster !== THIS_MONITOR && (
        <button type="button" className="plain" aria-expanded={explaining} onClick={() => setExplaining(!explaining)}>
          What happened before?
        </button>
      )}
      {explaining && <Explanation cluster={cluster} at={headline.since ?? started} now={now} />}
    </div>
  );
}
