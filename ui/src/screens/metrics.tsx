// Metrics over time: all charts, one of them enlarged, or two ranges side by side.
import { Fragment, useCallback, useMemo, useState } from "react";
import { address, go, setParameters, useView } from "../address";
import { Axis } from "../charts/axis";
import { type Chart, metricsOf, withValues } from "../charts/metrics";
import { eventsNear } from "../charts/plot";
import type { Range } from "../charts/scale";
import { ChartArea, useSelection } from "../charts/selection";
import { ChartState } from "../components/chart_state";
import { useColumns } from "../components/columns";
import { HistoryNote } from "../components/history_note";
import { usePageTitle } from "../components/title";
import { UnusualSeries } from "../components/unusual_series";
import { Writes } from "../components/writes/writes";
import { useUnusualValues } from "../data/anomalies";
import { query } from "../data/client";
import { useCurrentMetrics, useEvents, useMembers } from "../data/cluster";
import {
  type Histories,
  HOUR,
  rangeOf,
  timesOf,
  useFittedWindow,
  useHistories,
  WHOLE_CLUSTER,
  type Window,
} from "../data/history";
import { useNow } from "../data/page";
import { MARKED, marksOf } from "../judge/events";
import { moment } from "../text/time";
import { exact } from "../text/units";
import { ChooseRanges } from "./metrics/choose";
import { COMPARED, ComparedRow, comparedIn } from "./metrics/compared";
import { Grid } from "./metrics/grid";
import { Health } from "./metrics/health";
import { IncidentLinks, useIncidentRanges } from "./metrics/incidents";
import { Legend } from "./metrics/legend";
import { PanelChart } from "./metrics/panel";
import { GROUPS, LARGE, MEMBER_METRICS, metricsIn, OTHER_METRICS, PANELS, type Panel } from "./metrics/panels";
import { offsetOf, otherWindow, parametersOf, type Ranges, rangesIn, windowOf, zoomed } from "./metrics/ranges";
import { PickedRange, Tools } from "./metrics/tools";
import { QuotaForecast } from "./quota_forecast";

interface ChartsProps {
  cluster: string;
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

/** The members' own series are requested only where they are drawn. */
function usePageHistory(cluster: string, window: Window): Histories {
  const byMember = useView().parameters.get("by") === "member";
  const ofMembers = useHistories(cluster, MEMBER_METRICS, window, null);
  const others = useHistories(cluster, OTHER_METRICS, window, byMember ? null : WHOLE_CLUSTER);
  return useCallback((metric) => (MEMBER_METRICS.includes(metric) ? ofMembers : others)(metric), [ofMembers, others]);
}

function Charts({ enlarged, ...props }: ChartsProps & { enlarged: Panel | undefined }) {
  const { cluster, ranges, range, now, show } = props;
  const { window } = ranges;
  const { selection, actions } = useActions(props);
  const { cursor, picked } = selection;
  const history = usePageHistory(cluster, window);
  const columns = useColumns(useMembers(cluster).data?.members);
  const [hidden, setHidden] = useState<ReadonlySet<string>>(new Set());
  const events = useEvents({ cluster, ...timesOf(window), type: MARKED, limit: 200 });
  const marks = useMemo(() => marksOf(events.data?.events ?? []), [events.data]);
  const incidents = useIncidentRanges(cluster, window);
  const unusual = useUnusualValues(cluster, window);
  const metrics = useCurrentMetrics(cluster).data;
  const time = cursor ?? window.end;
  const toggle = (key: string) => {
    const next = new Set(hidden);
    if (!next.delete(key)) next.add(key);
    setHidden(next);
  };
  const shared = {
    ...{ cluster, history, range, marks, incidents, unusual, columns, hidden, toggle, cursor, picked },
    current: time === null ? metrics : undefined,
    quota: metrics?.db_quota ?? null,
  };
  const failed = [...MEMBER_METRICS, ...OTHER_METRICS].map(history).find(({ problem }) => problem);
  return (
    <>
      <div className="above-panels">
        <IncidentLinks {...{ incidents, range, now }} />
        <HistoryNote />
        {failed && <ChartState of={failed} />}
      </div>
      <ChartArea
        className="panel-area"
        selection={selection}
        onZoomOut={() => show({ ...ranges, window: zoomed(window, 1, now) })}
      >
        <div className="cursor-time">
          <span>
            {cursor !== null && <b>{eventsNear(marks, cursor, range)}</b>}
            {time === null ? "latest values" : `values at ${moment(time, now)}`}
          </span>
        </div>
        {enlarged ? (
          <PanelChart panel={enlarged} size="full" shared={shared} />
        ) : (
          <>
            <Grid panels={LARGE} size="large" shared={shared} />
            <Writes {...{ cluster, range, selection }} times={timesOf(window)} />
            <Health {...shared} window={window} />
            {Object.entries(GROUPS).map(([name, panels]) => (
              <Fragment key={name}>
                <h2>{name}</h2>
                <Grid panels={panels} size="small" shared={shared} />
              </Fragment>
            ))}
          </>
        )}
        {picked && !selection.isZooming && <PickedRange {...{ picked, range, now, actions }} chart={selection.chart} />}
      </ChartArea>
      {(!enlarged || enlarged.id === "database") && (
        <div className="charts">
          <QuotaForecast cluster={cluster} />
        </div>
      )}
    </>
  );
}

function Comparison({ compared, ...props }: ChartsProps & { compared: readonly Chart[] }) {
  const { cluster, ranges, range, now, show } = props;
  const charts = withValues(compared, useCurrentMetrics(cluster).data?.totals);
  const { window: a } = ranges;
  const { selection, actions } = useActions(props);
  const { cursor, picked } = selection;
  const b = useMemo(() => otherWindow(ranges) ?? ranges.window, [ranges]);
  const offset = offsetOf(ranges, range);
  const other = useMemo(() => ({ from: range.from - offset, to: range.to - offset }), [range, offset]);
  const common = { cluster, a, b, range, offset, cursor, picked, group: metricsOf(compared) };
  const sinceStart = (time: number) => exact(time / 1000);
  const choose = (first: Range, second: Range) => show({ window: windowOf(first, now), other: { start: second.from } });
  return (
    <div className="charts compare">
      <ChooseRanges cluster={cluster} a={range} b={other} now={now} onChoose={choose} />
      <Legend a={range} b={other} now={now} cursor={cursor} onPick={(back) => show({ window: a, other: { back } })} />
      <ChartArea
        className="chart rows"
        selection={selection}
        onZoomOut={() => show({ ...ranges, window: zoomed(a, 1, now) })}
      >
        {charts.map((chart) => (
          <ComparedRow key={chart.metric} chart={chart} {...common} />
        ))}
        {picked && !selection.isZooming && <PickedRange {...{ picked, range, now, actions }} chart={selection.chart} />}
      </ChartArea>
      <div className="chart">
        <div />
        <Axis range={range} cursor={cursor} elapsed={sinceStart} />
        <div />
      </div>
    </div>
  );
}

export function Metrics({ cluster }: { cluster: string }) {
  const { parameters } = useView();
  const isChosen = ["from", "to"].some((name) => parameters.has(name));
  const fitted = useFittedWindow(isChosen ? null : cluster, { length: HOUR, end: null }, MEMBER_METRICS).length;
  const ranges = useMemo(() => rangesIn(parameters, fitted), [parameters, fitted]);
  const { window, other } = ranges;
  const now = useNow(Math.max(5000, window.length / 360));
  const range = useMemo(() => rangeOf(window, now), [window, now]);
  // Back returns to the range before.
  const show = useCallback((next: Ranges) => setParameters(parametersOf(next, now)), [now]);
  const enlarged = PANELS.find(({ id }) => id === parameters.get("chart"));
  usePageTitle(`${enlarged?.name ?? "Metrics"} · ${cluster}`);
  const operation = parameters.get("operation");
  const compared = useMemo(() => (enlarged ? comparedIn(enlarged, operation) : COMPARED), [enlarged, operation]);
  const files = other
    ? compared.map((chart) => ({ id: chart.metric, name: chart.name, metrics: metricsOf([chart]) }))
    : (enlarged ? [enlarged] : PANELS).map((panel) => ({ ...panel, metrics: metricsIn([panel]) }));
  const common = { cluster, ranges, range, now, show };
  return (
    <>
      <h1 className="hidden">Metrics for {cluster}</h1>
      <Tools {...common} files={files} />
      {other ? <Comparison {...common} compared={compared} /> : <Charts {...common} enlarged={enlarged} />}
      <UnusualSeries cluster={cluster} window={window} />
    </>
  );
}
