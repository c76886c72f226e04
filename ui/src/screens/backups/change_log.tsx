// The change log of a cluster: its state, and the times that it covers.
import { type ReactNode, useMemo, useState } from "react";
import { Axis } from "../../charts/axis";
import { HeatStrip } from "../../charts/heat_strip";
import { Prose } from "../../components/prose";
import { Sign } from "../../components/sign";
import { useNow } from "../../data/page";
import type { ChangeLog } from "../../data/types";
import { type Period, periodsOf, rangeOf, reachOf, STATES } from "../../judge/change_log";
import { sentence } from "../../text/sentence";
import { moment, utc } from "../../text/time";
import { age, count, exact, size, UNKNOWN } from "../../text/units";

const FIRST_PERIODS = 5;
const COVERED_SHADE = 8;

const Fact = ({ name, note, children }: { name: string; note: string; children: ReactNode }) => (
  <div>
    <dt>{name}</dt>
    <dd>{children}</dd>
    <dd>{note}</dd>
  </div>
);

function Facts({ log }: { log: ChangeLog }) {
  const now = useNow();
  const [state, tone] = log.state ? STATES[log.state] : (["Unknown", "unknown"] as const);
  return (
    <dl className="facts four">
      <Fact name="State" note={log.member ? `watching ${log.member}` : ""}>
        <Sign tone={tone} />
        {state}
      </Fact>
      <Fact
        name="Lag"
        note={log.lag_revisions ? `${count(log.lag_revisions, "revision")} behind` : "up to 60 s is normal"}
      >
        {age(log.lag_seconds)}
      </Fact>
      <Fact name="Size" note={`${count(log.segments, "file")}${log.encrypted ? ", encrypted" : ""}`}>
        {size(log.bytes)} of {size(log.max_bytes)}
      </Fact>
      <Fact name="Reaches back" note={`retention: ${exact(log.keep_seconds)}, if there is room`}>
        {age(reachOf(log, now))}
      </Fact>
    </dl>
  );
}

function Shortfall({ log, neededBytes }: { log: ChangeLog; neededBytes: number }) {
  const room = `At ${size(log.bytes_per_day)} a day, the room lasts for only about ${age(log.room_seconds)}.`;
  const remedy = `To keep ${exact(log.keep_seconds)}, set \`backup.changes.max_size\` to ${neededBytes / 1e6}MB.`;
  return (
    <p className="page-note warn">
      <Prose text={`${room} ${remedy}`} />
    </p>
  );
}

function Periods({ periods, now }: { periods: readonly Period[]; now: number }) {
  const [showsAll, setShowsAll] = useState(false);
  const range = rangeOf(periods, now);
  const cells = periods.flatMap(({ from, to, isGap }) => (isGap ? [] : { from, to: to ?? now, shade: COVERED_SHADE }));
  // A failed verification is never folded away.
  const shown = periods.filter(({ tone }, index) => showsAll || index < FIRST_PERIODS || tone === "crit");
  const time = (at: number) => <time title={utc(at)}>{moment(at, now)}</time>;
  return (
    <div className="coverage">
      <HeatStrip cells={cells} range={range} />
      <Axis range={range} />
      <ul className="lines">
        {shown.map(({ from, to, isGap, tone, text }) => (
          <li key={`${from} ${isGap}`}>
            <span>
              {time(from)} to {to === null ? "the next backup" : time(to)}
            </span>
            <span className={tone === "crit" ? "crit" : undefined}>
              <Sign tone={tone} />
              <Prose text={text} />
            </span>
            <span className="muted">{to === null ? UNKNOWN : exact((to - from) / 1000)}</span>
          </li>
        ))}
      </ul>
      {shown.length < periods.length && (
        <button type="button" onClick={() => setShowsAll(true)}>
          Show all {periods.length} periods
        </button>
      )}
    </div>
  );
}

export function ChangeLogSection({ log }: { log: ChangeLog }) {
  const now = useNow(10_000);
  const periods = useMemo(() => periodsOf(log, now), [log, now]);
  const isOff = log.state === "off";
  const why = log.why ? `: ${log.why}` : "";
  return (
    <section className="section half" aria-label="Change log">
      <h2>
        Change log <small>every write between the backups</small>
      </h2>
      {!isOff && <Facts log={log} />}
      {(isOff || log.why) && (
        <p className={log.state === "stalled" ? "page-note warn" : "page-note second"}>
          <Prose text={sentence(isOff ? `The change log is off${why}` : log.why)} />
        </p>
      )}
      {!isOff && log.needed_bytes && <Shortfall log={log} neededBytes={log.needed_bytes} />}
      {periods.length > 0 ? (
        <Periods periods={periods} now={now} />
      ) : (
        !isOff && <p className="page-note second">The change log does not cover any time yet.</p>
      )}
    </section>
  );
}
