// Series with unusual values, each with a button that mutes it.
import { useAnomalies } from "../data/anomalies";
import { change, Problem, query } from "../data/client";
import type { Window } from "../data/history";
import { MINUTE, resources, useNow } from "../data/page";
import { useRights } from "../data/rights";
import { type SeriesRow, seriesRows } from "../judge/unusual";
import { moment, parse } from "../text/time";
import { Question } from "./question";
import { ReadOnly } from "./read_only";
import { Sign } from "./sign";

const TIMES = [
  { value: "24h", text: "1 day" },
  { value: "168h", text: "7 days" },
  { value: "720h", text: "30 days" },
  { value: "", text: "until unmuted" },
];

async function send(cluster: string, what: "mute" | "unmute", body: Record<string, string>): Promise<void> {
  try {
    await change("POST", query(`/api/v1/anomalies/${what}`, { cluster }), body);
  } finally {
    resources.refresh("/api/v1/anomalies");
  }
}

function MuteButton({ cluster, row: { name, series } }: { cluster: string; row: SeriesRow }) {
  const { metric, member } = series;
  const mute = (form: FormData) => {
    const duration = String(form.get("duration"));
    const isAll = form.get("all") !== null;
    return send(cluster, "mute", {
      metric,
      ...(member && !isAll ? { member } : {}),
      ...(duration ? { duration } : {}),
    });
  };
  return (
    <Question
      text="Mute"
      title={`Mute ${name}?`}
      effect="Unusual values of this series are no longer reported. Its baseline is still updated, and other alerts are not affected."
      confirm="Mute"
      onConfirm={mute}
      className="plain"
    >
      <label>
        Duration
        <select name="duration" defaultValue="168h" aria-label="Duration">
          {TIMES.map(({ value, text }) => (
            <option key={value} value={value}>
              {text}
            </option>
          ))}
        </select>
      </label>
      {member && (
        <label>
          <input type="checkbox" name="all" />
          {series.text} on all members
        </label>
      )}
    </Question>
  );
}

function UnmuteButton({ cluster, row: { name, series } }: { cluster: string; row: SeriesRow }) {
  const { metric, member } = series;
  const unmute = async () => {
    try {
      await send(cluster, "unmute", { metric, ...(member ? { member } : {}) });
    } catch (error) {
      // Muted for all members at once.
      if (!(error instanceof Problem) || error.status !== 404 || !member) throw error;
      await send(cluster, "unmute", { metric });
    }
  };
  return (
    <Question
      text="Unmute"
      title={`Unmute ${name}?`}
      effect="Unusual values are reported again. If the metric was muted for all members, it is unmuted for all of them."
      confirm="Unmute"
      onConfirm={unmute}
      className="plain"
    />
  );
}

export function UnusualSeries({ cluster, window }: { cluster: string; window: Window }) {
  const now = useNow(MINUTE);
  const { may } = useRights();
  const answer = useAnomalies(cluster, window).data;
  const rows = answer ? seriesRows(answer) : [];
  if (rows.length === 0) return null;
  const mutedText = (until: string | null) => `muted${until ? ` until ${moment(parse(until) ?? now, now)}` : ""}`;
  return (
    <section className="section">
      <h2>Unusual values</h2>
      <ReadOnly action="operate" cluster={cluster} />
      <table className="brief">
        <tbody>
          {rows.map((row) => (
            <tr key={row.key}>
              <td>
                <Sign tone={row.series.muted ? "unknown" : "info"} />
                <b>{row.name}</b>
              </td>
              <td className="wrap">
                {[
                  row.value && `${moment(parse(row.value.last_at) ?? now, now)}: ${row.value.why}`,
                  row.series.muted && mutedText(row.series.muted_until),
                ]
                  .filter(Boolean)
                  .join(" · ")}
              </td>
              <td className="num">
                {may("operate", cluster) &&
                  (row.series.muted ? <UnmuteButton {...{ cluster, row }} /> : <MuteButton {...{ cluster, row }} />)}
              </td>
            </tr>
          ))}
        </tbody>
      </table>
    </section>
  );
}
