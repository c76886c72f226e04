// One chart of the Metrics page, with the values under the pointer in its legend.
import { useMemo } from "react";
import { setParameters, useView, withParameters } from "../../address";
import { Axis, MarkLabels } from "../../charts/axis";
import { limitsIn } from "../../charts/limited_scale";
import { type Band, type Limit, Plot } from "../../charts/plot";
import { largestOf, type Range, scaleOf, valueAt } from "../../charts/scale";
import { ChartName } from "../../components/chart_name";
import { ChartValue } from "../../components/chart_value";
import type { Column } from "../../components/columns";
import { Link } from "../../components/link";
import { Pick } from "../../components/pick";
import { UnusualText } from "../../components/unusual";
import { useUnusualOf } from "../../data/anomalies";
import { useLimits } from "../../data/cluster";
import { type Histories, NO_SERIES } from "../../data/history";
import type { CurrentMetrics, MetricLimit, UnusualValue } from "../../data/types";
import { currentOf } from "../../judge/current";
import type { Mark } from "../../judge/events";
import { exceededBy, thresholdsOf, toDraw } from "../../judge/limits";
import { size as sizeText, UNKNOWN } from "../../text/units";
import { windowText } from "../../text/window";
import { type Drawing, type DrawnLine, drawingOf, stacked } from "./drawing";
import type { Panel } from "./panels";

/** The same for all charts of the page. */
export interface Shared {
  cluster: string;
  history: Histories;
  range: Range;
  marks: readonly Mark[];
  incidents: readonly Band[];
  unusual: readonly UnusualValue[];
  columns: readonly Column[];
  /** Keys of lines. */
  hidden: ReadonlySet<string>;
  toggle: (key: string) => void;
  cursor: number | null;
  picked: Range | null;
  /** Undefined: the values in the legends come from the history. */
  current: CurrentMetrics | undefined;
  quota: number | null;
}

const LABEL_ROWS = 4;

const OPERATIONS = [
  { value: "reads", text: "Reads" },
  { value: "writes", text: "Writes" },
];

/** The limit of the first metric that has one. It is named if the chart has other metrics too. */
function limitsOf(all: readonly MetricLimit[], { part, ofMembers }: Drawing, lines: readonly DrawnLine[]): Limit[] {
  const limited = lines.find(({ metric }) => metric && thresholdsOf(all, metric).length > 0);
  if (!limited?.metric) return [];
  const largest = largestOf(lines.filter(({ metric }) => metric === limited.metric).map(({ points }) => points));
  const name = ofMembers || limited.name === "total" ? "" : `${limited.name}: `;
  return limitsIn(thresholdsOf(all, limited.metric), largest, part.factor).map((limit) => ({
    ...limit,
    text: name + limit.text,
  }));
}

function quotaLine(quota: number | null, largest: number): Limit[] {
  if (!quota) return [];
  const line = toDraw([{ at: quota, severity: "critical", text: `quota ${sizeText(quota)}` }], largest);
  return line ? [line] : [];
}

function Legend({ drawing, shared, more }: { drawing: Drawing; shared: Shared; more: string }) {
  const { current, cursor, range, hidden, toggle } = shared;
  const { part, lines, gap } = drawing;
  const total = current && { ...current, metrics: current.totals };
  const measuredOf = ({ member }: DrawnLine) =>
    member === null ? total : current?.members.find((each) => each.id_hex === member);
  const shownValue = (line: DrawnLine) => {
    const { metric, points } = line;
    if (current && metric) return currentOf(metric, measuredOf(line));
    const value = valueAt(points, cursor ?? range.to, gap);
    return value === null ? null : value / part.factor;
  };
  const values = lines.map(shownValue);
  const covered = values.some((value) => typeof value === "number") && windowText(part.metric, current?.windows);
  return (
    <div className="panel-legend">
      {lines.map((line, index) => (
        <button key={line.key} type="button" aria-pressed={!hidden.has(line.key)} onClick={() => toggle(line.key)}>
          <span className={`swatch ${line.tone}${line.isLayer ? " square" : ""}`} />
          {line.name}{" "}
          <b>
            <ChartValue
              chart={part}
              value={values[index] ?? null}
              limit={exceededBy(measuredOf(line), line.metric ?? "")}
            />
          </b>
        </button>
      ))}
      <span className="muted">{covered || more}</span>
    </div>
  );
}

function Summary({ drawing: { lines, part } }: { drawing: Drawing }) {
  return (
    <>
      <table className="spread">
        <thead>
          <tr>
            <th>Series</th>
            <th className="num">Minimum</th>
            <th className="num">Average</th>
            <th className="num">Maximum</th>
          </tr>
        </thead>
        <tbody>
          {lines.map(({ key, name, spread }) => (
            <tr key={key}>
              <td>{name}</td>
              {(["min", "average", "max"] as const).map((column) => (
                <td key={column} className="num">
                  {spread ? part.text(spread[column]) : UNKNOWN}
                </td>
              ))}
            </tr>
          ))}
        </tbody>
      </table>
      <p className="note">In long time ranges the chart shows averages, so the maximum can be above the line.</p>
    </>
  );
}

function Choosers({ panel, drawing: { source, part, ofMembers } }: { panel: Panel; drawing: Drawing }) {
  return (
    <>
      {panel.sources.length > 1 && (
        <Pick
          label="Operation"
          choices={OPERATIONS}
          value={source.operation ?? ""}
          onPick={(operation) => setParameters({ operation }, true)}
        />
      )}
      {ofMembers && source.parts.length > 1 && (
        <select
          aria-label={`Series of ${panel.name}`}
          value={part.name}
          onChange={(event) => setParameters({ [panel.id]: event.target.value }, true)}
        >
          {source.parts.map(({ name }) => (
            <option key={name}>{name}</option>
          ))}
        </select>
      )}
    </>
  );
}

interface Props {
  panel: Panel;
  size: "small" | "large" | "full";
  shared: Shared;
}

export function PanelChart({ panel, size, shared }: Props) {
  const { cluster, history, range, marks, incidents, unusual, columns, hidden, cursor, picked } = shared;
  const { parameters } = useView();
  const drawing = useMemo(
    () =>
      drawingOf(panel, history, columns, {
        byMember: parameters.get("by") === "member",
        operation: parameters.get("operation"),
        part: parameters.get(panel.id),
      }),
    [panel, history, columns, parameters],
  );
  const { source, part, ofMembers, gap, note } = drawing;
  const rules = useLimits(cluster);
  const quota = panel.id === "database" ? shared.quota : null;
  const { shown, lines, limits, scale, members, metrics } = useMemo(() => {
    const shown = drawing.lines.filter(({ key }) => !hidden.has(key));
    const lines = stacked(shown);
    const largest = largestOf(lines.map(({ points }) => points));
    const limits = [...limitsOf(rules, drawing, shown), ...quotaLine(quota, largest)];
    const { top, ticks } = scaleOf(
      largest,
      limits.map(({ at }) => at),
    );
    const members = drawing.ofMembers ? new Set(shown.map(({ key }) => key)) : null;
    const metrics = shown.map(({ metric }) => metric).join(",");
    return { shown, lines, limits, members, metrics, scale: { top, ticks: [0, ...ticks] } };
  }, [drawing, hidden, rules, quota]);
  const strange = useUnusualOf(unusual, metrics, members);
  const isEmpty = drawing.lines.every(({ points }) => points.length === 0);
  const why = history(part.metric) === NO_SERIES ? "loading" : "no data";
  const unit = [source.unit, !ofMembers && source.total, isEmpty && why].filter(Boolean).join(", ");
  return (
    <section className={`panel ${size}`} aria-label={panel.name}>
      <div className="panel-head">
        <ChartName name={panel.name} unit={unit} lines={shown} text={part.text}>
          <b>{panel.name}</b> <span className="muted">{unit}</span>
        </ChartName>
        <Choosers {...{ panel, drawing }} />
        <Link href={withParameters({ chart: size === "full" ? null : panel.id })}>
          {size === "full" ? "All charts" : "Enlarge"}
          {size !== "full" && <span className="hidden"> {panel.name}</span>}
        </Link>
      </div>
      <div className="panel-plot">
        {size !== "small" && marks.length > 0 && <MarkLabels marks={marks} range={range} rows={LABEL_ROWS} />}
        <Plot
          {...{ range, marks, scale, lines, limits, cursor, picked, gap }}
          bands={incidents}
          unusual={strange}
          tick={part.tick}
        />
        <Axis range={range} />
      </div>
      <Legend {...{ drawing, shared }} more={quota && limits.length === 0 ? `quota ${sizeText(quota)}` : ""} />
      <p className="note">
        {note} <UnusualText values={strange} />
      </p>
      {size === "full" && <Summary drawing={drawing} />}
    </section>
  );
}
