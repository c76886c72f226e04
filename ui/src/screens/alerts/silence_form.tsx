// A new silence, or those that an incident needs, with the alerts and messages that they mute.
import { type KeyboardEvent, useEffect, useState } from "react";
import { AuthorField, saveName } from "../../components/acknowledge";
import { ActionButton, NOT_BLANK, useAction } from "../../components/action";
import { ProblemText } from "../../components/block";
import { Pick } from "../../components/pick";
import { change } from "../../data/client";
import { resources, useNow } from "../../data/page";
import type { Alert, SilencePreview } from "../../data/types";
import { type Label, matchText, mutesCritical, withLabel } from "../../judge/silence";
import { fieldText, fieldTime, since } from "../../text/time";
import { exact, parseDuration, UNKNOWN } from "../../text/units";

const PATH = "/api/v1/silences";
const PREVIEW_INTERVAL = 5000;
const LENGTHS = ["30 min", "1 h", "4 h", "1 d", "7 d"].map((text) => ({ value: text, text }));

interface Effect {
  preview: ({ alerts: string[]; warnings: string[] } & Partial<SilencePreview>) | undefined;
  problem: Error | undefined;
}

/** A notification may have alerts of several silences, so the counts of their previews cannot be added. */
const merged = (previews: SilencePreview[]): Effect["preview"] =>
  previews.length === 1
    ? previews[0]
    : {
        alerts: [...new Set(previews.flatMap(({ alerts }) => alerts))],
        warnings: [...new Set(previews.flatMap(({ warnings }) => warnings))],
      };

function useEffectOf(silences: readonly string[][]): Effect {
  const [effect, setEffect] = useState<Effect>({ preview: undefined, problem: undefined });
  const key = JSON.stringify(silences.filter((matchers) => matchers.length > 0));
  useEffect(() => {
    let shown = true;
    const show = (next: Partial<Effect>) => shown && setEffect({ preview: undefined, problem: undefined, ...next });
    if (key === "[]") return void show({});
    const ask = (matchers: string[]) => change<SilencePreview>("POST", `${PATH}?dry_run=true`, { matchers, for: "1h" });
    let timer: ReturnType<typeof setTimeout>;
    const update = async () => {
      await Promise.all((JSON.parse(key) as string[][]).map(ask)).then(
        (previews) => show({ preview: merged(previews) }),
        (problem) => show({ problem }),
      );
      if (shown) timer = setTimeout(update, PREVIEW_INTERVAL);
    };
    update();
    return () => {
      shown = false;
      clearTimeout(timer);
    };
  }, [key]);
  return effect;
}

function Preview({ effect, firing }: { effect: Effect; firing: readonly Alert[] | undefined }) {
  const { preview, problem } = effect;
  return (
    <>
      <h2 className="section">Effect</h2>
      <ProblemText problem={problem} />
      <table className="brief">
        <tbody>
          <tr>
            <td>Firing alerts that match</td>
            <td className="num">
              <b>{matchText(preview?.alerts, firing)}</b>
            </td>
          </tr>
          <tr>
            <td>Would have muted in 7 days</td>
            <td className="num">
              <b>{preview?.notifications_7d ?? UNKNOWN}</b>{" "}
              {preview?.notifications_7d === 1 ? "notification" : "notifications"}
            </td>
          </tr>
          <tr>
            <td className="second">of which critical</td>
            <td className="num">
              <b className={preview?.critical_7d ? "crit" : undefined}>{preview?.critical_7d ?? UNKNOWN}</b>
            </td>
          </tr>
        </tbody>
      </table>
      {preview?.warnings.map((warning) => (
        <p key={warning} className="warn">
          {warning}
        </p>
      ))}
    </>
  );
}

interface MatchersProps {
  matchers: readonly string[];
  onChange: (matchers: string[]) => void;
}

function Matchers({ matchers, onChange }: MatchersProps) {
  // Also when the focus leaves: without a matcher that was typed, the silence would mute too much.
  const add = ({ currentTarget: field }: { currentTarget: HTMLInputElement }) => {
    const text = field.value.trim();
    if (text !== "" && !matchers.includes(text)) onChange([...matchers, text]);
    field.value = "";
  };
  const press = (event: KeyboardEvent<HTMLInputElement>) => {
    if (event.key !== "Enter") return;
    event.preventDefault();
    add(event);
  };
  return (
    <>
      <p className="label">Matchers</p>
      <div className="input">
        {matchers.map((matcher) => (
          <span key={matcher} className="chip">
            {matcher}
            {matchers.length > 1 && (
              <button
                type="button"
                className="plain"
                aria-label={`Remove ${matcher}`}
                onClick={() => onChange(matchers.filter((each) => each !== matcher))}
              >
                ×
              </button>
            )}
          </span>
        ))}
        <input
          aria-label="Add a matcher"
          placeholder="Add a matcher, such as subject=~infra.*"
          onKeyDown={press}
          onBlur={add}
        />
      </div>
    </>
  );
}

function Others({ silences, onRemove }: { silences: string[][]; onRemove: (matchers: string[]) => void }) {
  if (silences.length === 0) return null;
  return (
    <>
      <p className="label">Also silenced, as part of the same problem</p>
      <div className="input">
        {silences.map((matchers) => (
          <span key={matchers.join()} className="chip">
            {matchers.join(" ")}
            <button
              type="button"
              className="plain"
              aria-label={`Remove ${matchers.join(" ")}`}
              onClick={() => onRemove(matchers)}
            >
              ×
            </button>
          </span>
        ))}
      </div>
    </>
  );
}

type Choices = Record<Label, readonly string[]>;

const LABELS = [
  ["cluster", "Cluster"],
  ["rule", "Rule"],
  ["subject", "Member"],
] as const;

/** For alerts that do not fire yet, and so cannot provide their labels. */
function Choose({ choices, matchers, onChange }: MatchersProps & { choices: Choices }) {
  return LABELS.filter(([label]) => choices[label].length > 0).map(([label, text]) => (
    <label key={label}>
      {text}
      <select
        aria-label={text}
        value={choices[label].find((value) => matchers.includes(withLabel([], label, value).join())) ?? ""}
        onChange={(event) => onChange(withLabel(matchers, label, event.target.value))}
      >
        <option value="">any</option>
        {choices[label].map((value) => (
          <option key={value}>{value}</option>
        ))}
      </select>
    </label>
  ));
}

interface Props {
  /** The matchers of each silence to create. Those of the first one can be edited. */
  silences: string[][];
  choices?: Choices | undefined;
  /** Those that are active; undefined: not known. */
  alerts: readonly Alert[] | undefined;
  onClose: () => void;
  onCreated?: (() => void) | undefined;
}

/** In a narrow window or beside a long list, the form is far from the button that opens it. */
function reveal(form: HTMLFormElement | null): void {
  if (!form) return;
  form.focus({ preventScroll: true });
  const { top } = form.getBoundingClientRect();
  if (top < 0 || top > innerHeight / 2) form.scrollIntoView();
}

export function SilenceForm({ silences, choices, alerts, onClose, onCreated }: Props) {
  const [matchers, setMatchers] = useState(silences[0] ?? []);
  const [others, setOthers] = useState(silences.slice(1));
  const drop = (other: string[]) => setOthers((all) => all.filter((each) => each !== other));
  const [start, setStart] = useState(Number.NaN);
  const [length, setLength] = useState("4 h");
  const [asked, setAsked] = useState(false);
  const effect = useEffectOf([matchers, ...others]);
  const now = useNow();
  const seconds = parseDuration(length);
  const firing = alerts?.filter((each) => each.state === "firing");
  const isCritical = mutesCritical(effect.preview?.alerts ?? [], firing ?? []);
  const confirms = asked && isCritical;
  const isLater = start > now;
  const send = useAction(async (form) => {
    if (isCritical && !asked) return setAsked(true);
    const by = String(form.get("by") ?? "");
    if (by) saveName(by);
    const settings = {
      for: `${seconds}s`,
      comment: String(form.get("comment")).trim(),
      ...(isLater ? { starts_at: new Date(start).toISOString() } : {}),
      ...(by ? { created_by: by } : {}),
    };
    for (const each of [...others, matchers]) {
      await change("POST", PATH, { matchers: each, ...settings });
      // After a failure, the next attempt creates only the missing ones.
      drop(each);
    }
    resources.refresh("/api/v1/");
    onClose();
    onCreated?.();
  });
  return (
    <form className="aside silence" ref={reveal} tabIndex={-1} onSubmit={send.start} aria-label="Silence">
      <h2>Silence</h2>
      {choices && <Choose choices={choices} matchers={matchers} onChange={setMatchers} />}
      <Matchers matchers={matchers} onChange={setMatchers} />
      <Others silences={others} onRemove={drop} />
      {choices && (
        <label>
          Start <span className="muted">(empty: now)</span>
          <input
            type="datetime-local"
            min={fieldText(now)}
            onChange={(event) => setStart(fieldTime(event.target.value))}
          />
        </label>
      )}
      <label>
        Duration
        <input
          value={length}
          autoCapitalize="off"
          aria-describedby="silence-end"
          onChange={(event) => setLength(event.target.value)}
        />
      </label>
      <Pick label="Common durations" choices={LENGTHS} value={length} onPick={setLength} />
      <p id="silence-end" className={seconds ? "note" : "note warn"}>
        {seconds
          ? `Ends ${since((isLater ? start : now) + seconds * 1000, now)}`
          : "Enter a duration with its unit, such as 45m, 1h30m or 3d."}
      </p>
      <label>
        Reason
        <input name="comment" {...NOT_BLANK} />
      </label>
      <AuthorField />
      <Preview effect={effect} firing={firing} />
      <p className="note section">
        Matching alerts stay muted even if they become critical. All others are still sent.
      </p>
      <ProblemText problem={send.problem} />
      {confirms && (
        <p className="problem" role="alert">
          This silence mutes a critical alert that is firing. Press the button again to confirm.
        </p>
      )}
      <p className="actions">
        <ActionButton action={send} className="first" type="submit" disabled={matchers.length === 0 || !seconds}>
          {confirms ? "Silence the critical alert" : `Silence for ${exact(seconds)}`}
        </ActionButton>
        <button className="plain" type="button" onClick={onClose}>
          Cancel
        </button>
      </p>
    </form>
  );
}
