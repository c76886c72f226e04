// One chart of the metrics: a line for each member, and the values under the pointer.
import { useMemo } from "react";
import { useLimitedScale } from "../../charts/limited_scale";
import type { Chart } from "../../charts/metrics";
import { Plot } from "../../charts/plot";
import { type Point, type Range, valueAt } from "../../charts/scale";
import { ChartName } from "../../components/chart_name";
import { ChartValue } from "../../components/chart_value";
import type { Column } from "../../components/columns";
import { UnusualText } from "../../components/unusual";
import { useUnusualOf } from "../../data/anomalies";
import { NO_SERIES, useHistory, type Window } from "../../data/history";
import type { CurrentMetrics, UnusualValue } from "../../data/types";
import { currentOf } from "../../judge/current";
import type { Mark } from "../../judge/events";
import { windowText } from "../../text/window";

const TONES = ["m1", "m2", "m3", "m4", "m5"];
export const toneOf = (index: number) => TONES[index] ?? "soft";

export interface RowProps {
  cluster: string;
  window: Window;
  range: Range;
  marks: readonly Mark[];
  unusual: readonly UnusualValue[];
  columns: readonly Column[];
  hidden: ReadonlySet<string>;
  cursor: number | null;
  picked: Range | null;
  /** Undefined: the values next to the charts come from the history. */
  current: CurrentMetrics | undefined;
  /** The metrics of all rows. */
  group: readonly string[];
}

export function Row({ chart, ...props }: RowProps & { chart: Chart }) {
  const { cluster, window, range, marks, unusual, columns, hidden, cursor, picked, group, current } = props;
  const history = useHistory(cluster, chart.metric, window, null, group);
  const lines = useMemo(
    () =>
      columns.flatMap(({ id, name }, index) => {
        const points = (history.members.get(id) ?? []).map(([at, value]): Point => [at, value * chart.factor]);
        return hidden.has(id) ? [] : [{ id, name, tone: toneOf(index), points }];
      }),
    [history, columns, hidden, chart],
  );
  const { scale, limits, thresholds } = useLimitedScale(cluster, chart, lines);
  const shown = useMemo(() => new Set(lines.map((line) => line.id)), [lines]);
  const strange = useUnusualOf(unusual, chart.metric, shown);
  const isEmpty = lines.every((line) => line.points.length === 0);
  const why = history.problem ? "unavailable" : history === NO_SERIES ? "loading" : "no data";
  const shownValue = (id: string) => {
    if (hidden.has(id)) return null;
    if (current)
      return currentOf(
        chart.metric,
        current.members.find((each) => each.id_hex === id),
      );
    return valueAt(history.members.get(id) ?? [], cursor ?? range.to, history.gap);
  };
  const hasNumbers = columns.some(({ id }) => typeof shownValue(id) === "number");
  if (chart.needs && why === "no data" && [...history.members.values()].every((points) => points.length === 0)) {
    return (
      <>
        <div>
          <b>{chart.name}</b>
        </div>
        <div className="row-text muted">{chart.needs}</div>
      </>
    );
  }
  return (
    <>
      <div className="row-name">
        <ChartName name={chart.name} unit={chart.unit} lines={lines} text={chart.text}>
          <b>{chart.name}</b>
          <span className="muted">{[chart.unit, isEmpty && why].filter(Boolean).join("; ")}</span>
          <UnusualText values={strange} />
        </ChartName>
      </div>
      <Plot
        {...{ range, marks, scale, lines, limits, cursor, picked }}
        unusual={strange}
        gap={history.gap}
        tick={chart.tick}
      />
      <div>
        <div className="values">
          {columns.map(({ id }) => (
            <span key={id}>
              <ChartValue {...{ chart, thresholds }} value={shownValue(id)} />
            </span>
          ))}
        </div>
        <div className="muted values-at">{hasNumbers && windowText(chart.metric, current?.windows)}</div>
      </div>
    </>
  );
}
