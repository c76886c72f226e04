// Metrics of all members over time, or of two ranges side by side. The values under the pointer stand beside each chart.
import { Fragment, useCallback, useMemo, useState } from "react";
import { address, go, setParameters, useView } from "../address";
import { Axis, MarkLabels } from "../charts/axis";
import { type Chart, metricsOf, withValues } from "../charts/metrics";
import type { Range } from "../charts/scale";
import { useColumns } from "../components/columns";
import { usePageTitle } from "../components/title";
import { UnusualSeries } from "../components/unusual_series";
import { useUnusualValues } from "../data/anomalies";
import { query } from "../data/client";
import { useCurrentMetrics, useEvents, useMembers } from "../data/cluster";
import { HOUR, rangeOf, timesOf, useFittedWindow } from "../data/history";
import { useNow } from "../data/page";
import { MARKED, marksOf } from "../judge/events";
import { minute } from "../text/time";
import { age } from "../text/units";
import { ChooseRanges } from "./metrics/choose";
import { COMPARED, ComparedRow } from "./metrics/compared";
import { GROUPS, SHOWN, SHOWN_METRICS } from "./metrics/groups";
import { HealthRows } from "./metrics/health";
import { Legend } from "./metrics/legend";
import { offsetOf, otherWindow, parametersOf, type Ranges, rangesIn, windowOf, zoomed } from "./metrics/ranges";
import { Row, toneOf } from "./metrics/row";
import { ChartArea, useSelection } from "./metrics/selection";
import { PickedRange, Tools } from "./metrics/tools";
import { QuotaForecast } from "./quota_forecast";

const COMPARED_GROUP = metricsOf(COMPARED);

interface ChartsProps {
  cluster: string;
  charts: readonly Chart[];
  ranges: Ranges;
  range: Range;
  now: number;
  /** Shows other ranges. */
  show: (ranges: Ranges) => void;
}

/** What the user can do with a part of the time. */
function useActions({ cluster, ranges, range, now, show }: ChartsProps) {
  const zoom = useCallback(
    (picked: Range) => {
      const offset = offsetOf(ranges, range);
      const other = ranges.other && { start: picked.from - offset };
      show({ window: windowOf(picked, now), other });
    },
    [ranges, range, now, show],
  );
  const selection = useSelection(range, zoom);
  const { picked, clear } = selection;
  const does = (action: (marked: Range) => void) => () => {
    if (picked) action(picked);
    clear();
  };
  const actions = {
    Zoom: does(zoom),
    "Set as A": does((marked) =>
      show({
        window: windowOf(marked, now),
        other: ranges.other ?? { back: Math.max(24 * 3_600_000, marked.to - marked.from) },
      }),
    ),
    "Set as B": does((marked) => {
      const length = marked.to - marked.from;
      show({ window: { ...ranges.window, length }, other: { start: marked.from } });
    }),
    Explain: does((marked) => go(query(address(cluster, "events"), { before: new Date(marked.to).toISOString() }))),
  };
  return { selection, actions };
}

function MemberCharts(props: ChartsProps) {
  const { cluster, ranges, range, now, show } = props;
  const { window } = ranges;
  const { selection, actions } = useActions(props);
  const { cursor, picked } = selection;
  const columns = useColumns(useMembers(cluster).data?.members);
  const [hidden, setHidden] = useState<ReadonlySet<string>>(new Set());
  const events = useEvents({ cluster, ...timesOf(window), type: MARKED, limit: 50 });
  const marks = useMemo(() => marksOf(events.data?.events ?? []), [events.data]);
  const unusual = useUnusualValues(cluster, window);
  const metrics = useCurrentMetrics(cluster).data;
  const current = cursor === null && window.end === null ? metrics : undefined;
  const toggle = (id: string) => {
    const next = new Set(hidden);
    if (!next.delete(id)) next.add(id);
    setHidden(next);
  };
  const common = {
    cluster,
    window,
    range,
    marks,
    unusual,
    columns,
    hidden,
    cursor,
    picked,
    current,
    group: SHOWN_METRICS,
  };
  return (
    <div className="charts">
      <div className="chart pinned">
        <div />
        <Axis range={range} cursor={cursor} />
        <div className="muted values-at">{cursor === null ? "latest values" : `values at ${minute(cursor)}`}</div>
        <div className="muted">Events</div>
        <MarkLabels marks={marks} range={range} />
        <div className="values keys">
          {columns.map(({ id, name }, index) => (
            <button
              key={id}
              type="button"
              className={toneOf(index)}
              aria-pressed={!hidden.has(id)}
              onClick={() => toggle(id)}
            >
              {name}
            </button>
          ))}
        </div>
      </div>
      <ChartArea selection={selection} onZoomOut={() => show({ ...ranges, window: zoomed(window, 1, now) })}>
        {Object.entries(GROUPS).map(([name, charts]) => (
          <Fragment key={name}>
            <h2>
              {name} {name === "Health" && <small>thick: leader · thin: follower · dotted: down</small>}
            </h2>
            {name === "Health" && <HealthRows {...common} />}
            {withValues(charts, metrics?.totals).map((chart) => (
              <Row key={chart.name} chart={chart} {...common} />
            ))}
          </Fragment>
        ))}
        {picked && <PickedRange {...{ picked, range, now, actions }} />}
      </ChartArea>
      <QuotaForecast cluster={cluster} />
    </div>
  );
}

function Comparison(props: ChartsProps) {
  const { cluster, charts, ranges, range, now, show } = props;
  const { window: a } = ranges;
  const { selection, actions } = useActions(props);
  const { cursor, picked } = selection;
  const b = useMemo(() => otherWindow(ranges) ?? ranges.window, [ranges]);
  const offset = offsetOf(ranges, range);
  const other = useMemo(() => ({ from: range.from - offset, to: range.to - offset }), [range, offset]);
  const common = { cluster, a, b, range, offset, cursor, picked, group: COMPARED_GROUP };
  const sinceStart = (time: number) => age((time - range.from) / 1000);
  const choose = (first: Range, second: Range) => show({ window: windowOf(first, now), other: { start: second.from } });
  return (
    <div className="charts compare">
      <ChooseRanges cluster={cluster} a={range} b={other} now={now} onChoose={choose} />
      <Legend a={range} b={other} now={now} cursor={cursor} onPick={(back) => show({ window: a, other: { back } })} />
      <ChartArea selection={selection} onZoomOut={() => show({ ...ranges, window: zoomed(a, 1, now) })}>
        {charts.map((chart) => (
          <ComparedRow key={chart.metric} chart={chart} {...common} />
        ))}
        {picked && <PickedRange {...{ picked, range, now, actions }} />}
      </ChartArea>
      <div className="chart">
        <div />
        <Axis range={range} cursor={cursor} text={sinceStart} />
        <div />
      </div>
    </div>
  );
}

export function Metrics({ cluster }: { cluster: string }) {
  const { parameters } = useView();
  const isChosen = ["from", "to", "range"].some((name) => parameters.has(name));
  const fitted = useFittedWindow(isChosen ? null : cluster, { length: HOUR, end: null }, SHOWN_METRICS).length;
  const ranges = useMemo(() => rangesIn(parameters, fitted), [parameters, fitted]);
  const { window, other } = ranges;
  const now = useNow(Math.max(5000, window.length / 360));
  const range = useMemo(() => rangeOf(window, now), [window, now]);
  // Back returns to the range before.
  const show = useCallback((next: Ranges) => setParameters(parametersOf(next, now)), [now]);
  usePageTitle(`Metrics · ${cluster}`);
  const charts = withValues(other ? COMPARED : SHOWN, useCurrentMetrics(cluster).data?.totals);
  const common = { cluster, charts, ranges, range, now, show };
  return (
    <>
      <h1 className="hidden">Metrics for {cluster}</h1>
      <Tools {...common} />
      {other ? <Comparison {...common} /> : <MemberCharts {...common} />}
      <UnusualSeries cluster={cluster} window={window} />
    </>
  );
}
