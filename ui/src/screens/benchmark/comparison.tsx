// A run against an earlier one, or against several.
import type { ComparedValue, Comparison as Values } from "../../judge/benchmark";
import { digits } from "../../text/units";

const VERDICTS: Record<string, string> = { "no difference": "no change", "cannot say": "inconclusive" };

const signed = (ratio: number) => `${ratio < 1 ? "−" : "+"}${Math.abs(Math.round(100 * (ratio - 1)))} %`;

function Verdict({ value: { verdict, low, high } }: { value: ComparedValue }) {
  const title = low === null || high === null ? undefined : `95 % interval: ${signed(low)} to ${signed(high)}`;
  const tone = verdict === "worse" ? "warn" : verdict === "better" ? "ok" : null;
  return <span title={title}>{tone ? <b className={tone}>{verdict}</b> : (VERDICTS[verdict] ?? verdict)}</span>;
}

export function Comparison({ comparison }: { comparison: Values }) {
  return (
    <table className="compared">
      <thead>
        <tr>
          <th>Value</th>
          <th className="num">Before</th>
          <th className="num">This run</th>
          <th className="num">Verdict</th>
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
            <td className="num">
              <Verdict value={value} />
            </td>
          </tr>
        ))}
      </tbody>
    </table>
  );
}
