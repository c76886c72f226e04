// A run against the runs before: the bar is the 95 % interval of the change, grey means no difference.
import type { ComparedValue, Comparison as Values } from "../../judge/benchmark";
import { digits, UNKNOWN } from "../../text/units";

const WIDTH = 160;
const MOST = 0.6;
const MARGIN = 0.05;

/** `change`: 0.2 is 20 % more. */
const xOf = (change: number) => (WIDTH / 2) * (1 + Math.max(-1, Math.min(1, change / MOST)));

function Interval({ value }: { value: ComparedValue }) {
  const { low, high } = value;
  if (low === null || high === null) return <>{UNKNOWN}</>;
  const [from, to] = [xOf(low - 1), xOf(high - 1)];
  const text = `${Math.round(100 * (low - 1))} to ${Math.round(100 * (high - 1))} %`;
  return (
    <svg className="interval" width={WIDTH} height={20} role="img" aria-label={text}>
      <rect className="zone" x={xOf(-MARGIN)} width={xOf(MARGIN) - xOf(-MARGIN)} height={20} />
      <path className="zero" d={`M${WIDTH / 2} 0V20`} />
      <path className={`span ${value.verdict === "worse" ? "crit" : ""}`} d={`M${from} 10H${Math.max(to, from + 2)}`} />
    </svg>
  );
}

/** `against`: the runs that it is compared with. */
export function Comparison({ comparison, against }: { comparison: Values; against: string }) {
  return (
    <>
      <h2>
        Compared with {against} <small>bar: 95 % interval, −60 to +60 %</small>
      </h2>
      <table className="compared">
        <thead>
          <tr>
            <th>Value</th>
            <th className="num">Before</th>
            <th className="num">Now</th>
            <th />
            <th>Verdict</th>
          </tr>
        </thead>
        <tbody>
          {comparison.values.map((value) => (
            <tr key={value.name}>
              <td>{value.name}</td>
              <td className="num">
                {digits(value.before)} {value.unit}
              </td>
              <td className="num">
                {digits(value.after)} {value.unit}
              </td>
              <td>
                <Interval value={value} />
              </td>
              <td>{value.verdict === "worse" ? <b className="crit">worse</b> : value.verdict}</td>
            </tr>
          ))}
        </tbody>
      </table>
      {comparison.remarks.map((remark) => (
        <p key={remark} className="note">
          {remark}
        </p>
      ))}
    </>
  );
}
