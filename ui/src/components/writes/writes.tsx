// Which keys were written, and by whom: the section that the Metrics, Keys and incident pages share.
import type { MouseEvent, ReactNode } from "react";
import { address, go, setParameters, useView } from "../../address";
import type { Range } from "../../charts/scale";
import { ChartArea, type Selection, useSelection } from "../../charts/selection";
import { Problem, query } from "../../data/client";
import { MINUTE, useNow } from "../../data/page";
import { useRights } from "../../data/rights";
import type { WriteHistory } from "../../data/types";
import { isoTimes, type Times, usePickedWrites, useWrites } from "../../data/writes";
import { inSteps, type Measure, periodOf, risenMeasure, sampledPeriodOf } from "../../judge/writes";
import { printable } from "../../text/names";
import { sentence } from "../../text/sentence";
import { span } from "../../text/time";
import { Block, Unreadable } from "../block";
import { Command } from "../command";
import { Link } from "../link";
import { Pick } from "../pick";
import { Prose } from "../prose";
import { Sign } from "../sign";
import { WriteTable } from "./table";

const MEASURES = [
  { value: "writes", text: "Writes" },
  { value: "bytes", text: "Bytes" },
];

/** For answers that another attempt would not change. */
function refusal(problem: Error | undefined): ReactNode {
  const status = problem instanceof Problem ? problem.status : 0;
  if (status === 403) return <p className="second">You may not see the writes: {problem?.message}</p>;
  if (status === 404) return <p className="second">The monitor did not provide the writes: {problem?.message}</p>;
  return null;
}

function OtherLoad({ load: { text, host, command } }: { load: NonNullable<WriteHistory["other_load"]> }) {
  return (
    <div className="half">
      <p>
        <Sign tone="info" />
        <Prose text={text} />
      </p>
      {command && (
        <>
          <p className="second">{host ? `Run on ${host} (read-only):` : "Run this (read-only):"}</p>
          <Command text={command} />
        </>
      )}
    </div>
  );
}

function emptyText({ total, under }: WriteHistory): string {
  if (total === null) return "This period was not sampled, so its writes are unknown.";
  return under ? `No writes to ${printable(under)} were recorded in this period.` : "No writes in this period.";
}

function Notes({ shown, hasGaps, now }: { shown: WriteHistory; hasGaps: boolean; now: number }) {
  const before = shown.before && periodOf(shown.before);
  const { from, to } = sampledPeriodOf(shown);
  const hasRows = shown.groups.length > 0;
  return (
    <p className="note">
      {hasRows && `Rates are estimated averages for ${span(from, to, now)}. `}
      {shown.note}
      {hasRows && before && ` “Before” is ${span(before.from, before.to, now)}.`}
      {hasGaps && " Hatched times have no samples."}
      {hasRows && !shown.shows_keys && <Prose text=" Single keys are shown only with `api.keys: true`." />}
    </p>
  );
}

interface Props {
  cluster: string;
  times: Times;
  /** Of the strips. */
  range: Range;
  /** Only this prefix. */
  under?: string;
  /** The measure until the user picks one. By default it is the one that rose more, which the summary is about. */
  rankedBy?: Measure | null | undefined;
  /** More controls. */
  children?: ReactNode;
}

/** Inside a ChartArea, whose cursor and selection it shares. */
export function Writes(props: Props & { selection: Selection }) {
  const { cluster, times, range, under = "", rankedBy, selection, children } = props;
  const { cursor } = selection;
  const now = useNow(MINUTE);
  const isPermitted = useRights().may("keys", cluster);
  const whole = useWrites(cluster, under, times);
  const chosen = useView().parameters.get("measure");
  const usual = rankedBy ?? risenMeasure(whole.data);
  const measure = chosen === "bytes" || chosen === "writes" ? chosen : usual;
  const picked = selection.picked && whole.data ? inSteps(selection.picked, whole.data) : null;
  const period = usePickedWrites(cluster, under, picked);
  const selected = period.data && periodOf(period.data);
  const clear = ({ currentTarget }: MouseEvent) => {
    // The button disappears, and would take the focus with it.
    currentTarget.closest<HTMLElement>("[tabindex]")?.focus({ preventScroll: true });
    selection.clear();
  };
  if (!isPermitted) return null;
  return (
    <div className="writes">
      <div className="writes-head">
        <h2>
          Writes by resource or prefix{" "}
          <small aria-live="polite">
            {selected ? `selected: ${span(selected.from, selected.to, now)}` : "drag to select a period"}
          </small>
        </h2>
        {picked && (
          <button type="button" className="plain" onClick={clear}>
            Clear selection
          </button>
        )}
        <div className="push">
          {children}
          {Boolean(whole.data?.groups.length) && (
            <Pick
              label="Measure"
              choices={MEASURES}
              value={measure}
              onPick={(value) => setParameters({ measure: value }, true)}
            />
          )}
        </div>
      </div>
      <Block of={whole} name="The writes" unknown={refusal}>
        {(all) => {
          const shown = period.data ?? all;
          return (
            <>
              {all.problem && (
                <p className="second">
                  <Sign tone="unknown" />
                  <Prose text={sentence(`Writes are not being sampled: ${all.problem}`)} />
                </p>
              )}
              <Unreadable problem={period.problem} name="The selected period" />
              {/* The summary is about the whole cluster. */}
              {shown.summary && !under && <p>{printable(shown.summary)}</p>}
              {shown.groups.length === 0 && <p className="second">{emptyText(shown)}</p>}
              {all.groups.length > 0 && (
                <WriteTable whole={all} period={period.data} {...{ cluster, measure, range, cursor, picked, now }} />
              )}
              {shown.total && (
                <Notes
                  shown={shown}
                  hasGaps={all.groups.some(({ rates }) => rates.writes_over_time.includes(null))}
                  now={now}
                />
              )}
              {shown.other_load && <OtherLoad load={shown.other_load} />}
            </>
          );
        }}
      </Block>
    </div>
  );
}

/** For pages without other charts to select in. */
export function WritesSection({ children, ...props }: Props) {
  const metrics = (picked: Range) => query(address(props.cluster, "metrics"), isoTimes(picked));
  const selection = useSelection(props.range, (picked) => go(metrics(picked)));
  if (!useRights().may("keys", props.cluster)) return null;
  return (
    <ChartArea className="section" name="Writes" selection={selection}>
      <Writes {...props} selection={selection}>
        {selection.picked && <Link href={metrics(selection.picked)}>Metrics for this period</Link>}
        {children}
      </Writes>
    </ChartArea>
  );
}
