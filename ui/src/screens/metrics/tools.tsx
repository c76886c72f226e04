// The line above the charts, and the actions for a marked range.
import { setParameters, useView, withParameters } from "../../address";
import { type Range, xOf } from "../../charts/scale";
import { CopyLink } from "../../components/copy_link";
import { Pick } from "../../components/pick";
import { Question } from "../../components/question";
import { query } from "../../data/client";
import { HOUR, timesOf } from "../../data/history";
import { onMonitor } from "../../data/root";
import { clock, fieldText, fieldTime, since, span, utc, zone } from "../../text/time";
import { LENGTHS, offsetOf, parametersOf, type Ranges, windowOf, zoomed } from "./ranges";

export interface CsvFile {
  id: string;
  name: string;
  metrics: readonly string[];
}

interface Props {
  cluster: string;
  ranges: Ranges;
  range: Range;
  now: number;
  show: (ranges: Ranges) => void;
  /** What can be downloaded. */
  files: readonly CsvFile[];
}

const DAY = 24 * HOUR;
const VIEWS = [
  { value: "cluster", text: "Cluster" },
  { value: "member", text: "By member" },
];

/** Any two ranges, without a pointer. */
function OtherTimes({ ranges, range, now, show }: Omit<Props, "cluster" | "files">) {
  const start = range.from - offsetOf(ranges, range);
  const send = async (form: FormData) => {
    const [from = 0, to = 0, other = Number.NaN] = ["from", "to", "other"].map((name) =>
      fieldTime(String(form.get(name))),
    );
    if (!(to > from)) throw new Error("The end must be after the start.");
    show({ window: windowOf({ from, to }, now), other: Number.isNaN(other) ? null : { start: other } });
  };
  const field = (name: string, text: string, time: number | null, required: boolean) => (
    <label>
      {text}
      <input
        type="datetime-local"
        name={name}
        required={required}
        max={fieldText(now)}
        defaultValue={time === null ? "" : fieldText(time)}
      />
    </label>
  );
  return (
    <Question
      text="Custom range"
      title="Time range"
      effect={`Times are in ${zone(now)}. Both ranges have the same length.`}
      confirm="Show"
      onConfirm={send}
    >
      {field("from", "From", range.from, true)}
      {field("to", "To", range.to, true)}
      {field("other", "Compare with the range starting at", ranges.other ? start : null, false)}
    </Question>
  );
}

export function Tools(props: Props) {
  const { cluster, ranges, range, now, show, files } = props;
  const by = useView().parameters.get("by") === "member" ? "member" : "cluster";
  const { window, other } = ranges;
  const isLive = window.end === null;
  const chosen = LENGTHS.find((each) => each.length === window.length);
  const choose = (value: string) => {
    const length = LENGTHS.find((each) => each.value === value)?.length ?? window.length;
    show({ ...ranges, window: { ...window, length } });
  };
  const move = (by: number) =>
    show({ ...ranges, window: windowOf({ from: range.from + by, to: Math.min(now, range.to + by) }, now) });
  const link = () => location.origin + withParameters(parametersOf(ranges, now, true));
  const csv = ({ metrics }: CsvFile) =>
    query(onMonitor("/api/v1/metrics/history"), {
      cluster,
      metric: metrics.join(","),
      ...timesOf({ ...window, end: range.to }),
      format: "csv",
    });
  return (
    <div className="tools of-charts">
      <Pick label="Range" choices={LENGTHS} value={chosen?.value ?? ""} onPick={choose} />
      <OtherTimes {...{ ranges, range, now, show }} />
      <span className="pick">
        <button type="button" data-key="[" onClick={() => move(-window.length / 2)}>
          Earlier
        </button>
        <button type="button" data-key="]" disabled={isLive} onClick={() => move(window.length / 2)}>
          Later
        </button>
        <button
          type="button"
          data-key="l"
          aria-pressed={isLive}
          onClick={() => show({ ...ranges, window: { ...window, end: null } })}
        >
          Live
        </button>
      </span>
      {!other && (
        <Pick
          label="Lines"
          choices={VIEWS}
          value={by}
          onPick={(value) => setParameters({ by: value === "member" ? value : null })}
        />
      )}
      {!other && (
        <span className="second" title={`${utc(range.from)} to ${utc(range.to)}`}>
          {span(range.from, range.to, now)}
        </span>
      )}
      <button type="button" hidden data-key="+" onClick={() => show({ ...ranges, window: zoomed(window, -1, now) })} />
      <button type="button" hidden data-key="-" onClick={() => show({ ...ranges, window: zoomed(window, 1, now) })} />
      <span className="push">
        <button
          type="button"
          aria-pressed={other !== null}
          onClick={() => show({ window, other: other ? null : { back: Math.max(DAY, window.length) } })}
        >
          Compare
        </button>
        <CopyLink link={link} />
        <details className="menu">
          <summary className="button">CSV</summary>
          <div>
            {files.map((file) => (
              <a key={file.id} href={csv(file)} download={`${cluster}-${file.id}.csv`}>
                {file.name}
              </a>
            ))}
          </div>
        </details>
      </span>
    </div>
  );
}

interface PickedProps {
  picked: Range;
  range: Range;
  now: number;
  actions: Record<string, () => void>;
  chart: DOMRect | undefined;
}

/** For a range that was marked with Shift or in a heat strip. In its chart, or else on its side. */
export function PickedRange({ picked, range, now, actions, chart }: PickedProps) {
  const isRight = xOf((picked.from + picked.to) / 2, range) > 50;
  const text = (time: number) => (range.to - range.from <= HOUR ? clock(time) : since(time, now));
  return (
    <div
      className={isRight ? "picked-range right" : "picked-range"}
      style={chart && { inset: `${Math.max(0, chart.top)}px auto auto ${chart.left}px` }}
      role="toolbar"
      aria-label="Selected range"
    >
      <span aria-live="polite">
        {text(picked.from)} to {text(picked.to)}
      </span>
      {Object.entries(actions).map(([name, act]) => (
        <button key={name} type="button" onClick={act}>
          {name}
        </button>
      ))}
    </div>
  );
}
