// Opens the report of any period.
import { useState } from "react";
import { Pick } from "../../components/pick";
import { Question } from "../../components/question";
import { query, read, send } from "../../data/client";
import { MINUTE, useNow } from "../../data/page";
import { onMonitor } from "../../data/root";
import { fieldText, fieldTime, zone } from "../../text/time";

const DAY = 86_400_000;
const PERIODS = [
  { value: "week", text: "7 days" },
  { value: "days", text: "30 days" },
  { value: "month", text: "This month" },
  { value: "last", text: "Last month" },
];

/** Months begin in the time zone of the page. */
export function periodOf(name: string, now: number): [number, number] {
  const monthOf = (time: number) => fieldTime(`${fieldText(time).slice(0, 7)}-01T00:00`);
  if (name === "month") return [monthOf(now), now];
  if (name === "last") return [monthOf(monthOf(now) - DAY), monthOf(now)];
  return [now - (name === "week" ? 7 : 30) * DAY, now];
}

export function ReportButton({ cluster }: { cluster: string | null }) {
  const now = useNow(MINUTE);
  const [period, setPeriod] = useState("days");
  const times = periodOf(period, now);
  const open = async (form: FormData) => {
    const [from = 0, to = 0] = ["from", "to"].map((name) => fieldTime(String(form.get(name))));
    if (!(to > from)) throw new Error("The end must be after the start.");
    const path = query("/api/v1/report", {
      format: String(form.get("format")),
      cluster,
      from: new Date(from).toISOString(),
      to: to > now - 2 * MINUTE ? null : new Date(to).toISOString(),
    });
    // A refusal belongs in the dialog, and not on a page of JSON. A slow report is no refusal.
    const response = await send(path).catch(() => undefined);
    if (response && !response.ok) await read(response);
    location.assign(onMonitor(path));
  };
  return (
    <Question
      text="Report"
      title={`Report on ${cluster ?? "all clusters"}`}
      effect={`Objectives, incidents, noisy rules and capacity. Times are in ${zone(now)}.`}
      confirm="Open the report"
      onConfirm={open}
    >
      <p className="label">Period</p>
      <Pick label="Period" choices={PERIODS} value={period} onPick={setPeriod} />
      {(["From", "To"] as const).map((text, index) => (
        <label key={`${text} ${period}`}>
          {text}
          <input
            type="datetime-local"
            name={text.toLowerCase()}
            required
            max={fieldText(now)}
            defaultValue={fieldText(times[index] ?? now)}
          />
        </label>
      ))}
      <label>
        Format
        <select name="format" aria-label="Format">
          <option value="html">HTML</option>
          <option value="markdown">Markdown</option>
          <option value="json">JSON</option>
        </select>
      </label>
    </Question>
  );
}
