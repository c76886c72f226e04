// A silence for a problem, or for alerts that do not fire yet, with what it mutes.
import { type KeyboardEvent, useEffect, useRef, useState } from "react";
import { AuthorField, saveName } from "../../components/acknowledge";
import { ActionButton, NOT_BLANK, useAction } from "../../components/action";
import { ProblemText } from "../../components/block";
import { Pick } from "../../components/pick";
import { Prose } from "../../components/prose";
import { change } from "../../data/client";
import { resources, useNow } from "../../data/page";
import type { Alert, Silence, SilencePreview } from "../../data/types";
import { wordsOf } from "../../judge/headline";
import { coveredBy, type Label, matchText, mutesCritical, scopeOf, scopeText, withLabel } from "../../judge/silence";
import { fieldText, fieldTime, since } from "../../text/time";
import { count, exact, parseDuration } from "../../text/units";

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
  const { notifications_7d: past, critical_7d: critical } = preview ?? {};
  return (
    <>
      <ProblemText problem={problem} />
      {preview && (
        <p className="section">
          It mutes <b>{matchText(preview.alerts, firing)}</b> firing now.
          {past !== undefined && ` In the last 7 days, it would have muted ${count(past, "notification")}`}
          {Boolean(critical) && <b className="crit"> ({critical} critical)</b>}
          {past !== undefined && "."}
        </p>
      )}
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

/** The problem in its own words, instead of the rules that report it. */
function Covered({ silences, alerts, now }: { silences: string[][]; alerts: readonly Alert[]; now: number }) {
  const covered = coveredBy(silences, alerts);
  const [lead] = covered;
  if (!lead) return <p>{silences.map((matchers) => scopeText(scopeOf(matchers))).join("; ")}</p>;
  return (
    <>
      <p>
        <b>{wordsOf(lead.headline, now).text}</b>
      </p>
      <ul className="covered">
        {[...new Set(covered.map(({ summary }) => summary))].map((summary) => (
          <li key={summary}>
            <Prose text={summary} cluster={lead.cluster} />
          </li>
        ))}
      </ul>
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
  /** The sets of matchers to create. */
  silences: string[][];
  /** For a silence that is not about a present problem: its matchers can then be edited. */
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
  const all = choices ? [matchers] : silences;
  const created = useRef(new Map<string, Silence>());
  const [start, setStart] = useState(Number.NaN);
  const [length, setLength] = useState("4 h");
  const [asked, setAsked] = useState(false);
  const effect = useEffectOf(all);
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
    const author = { comment: String(form.get("comment")).trim(), ...(by ? { created_by: by } : {}) };
    const period = { for: `${seconds}s`, ...(isLater ? { starts_at: new Date(start).toISOString() } : {}) };
    // After a failure, the next attempt creates only the missing parts.
    for (const each of all.filter((part) => !created.current.has(part.join()))) {
      // Parts with the same times are listed, and ended, as one silence.
      const [first] = created.current.values();
      const times = first ? { starts_at: first.starts_at, ends_at: first.ends_at } : period;
      created.current.set(each.join(), await change<Silence>("POST", PATH, { matchers: each, ...author, ...times }));
    }
    resources.refresh("/api/v1/");
    onClose();
    onCreated?.();
  });
  return (
    <form className="aside silence" ref={reveal} tabIndex={-1} onSubmit={send.start} aria-label="Silence">
      <h2>Silence</h2>
      {choices && <Choose choices={choices} matchers={matchers} onChange={setMatchers} />}
      {choices && <Matchers matchers={matchers} onChange={setMatchers} />}
      {!choices && <Covered silences={silences} alerts={alerts ?? []} now={now} />}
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
          : "Enter a duration with its unit, such as 45 min, 1h30m or 3 days."}
      </p>
      <label>
        Reason
        <input name="comment" {...NOT_BLANK} />
      </label>
      <AuthorField />
      {choices && <Preview effect={effect} firing={firing} />}
      <p className="note section">
        These alerts stay muted even if they become critical. Other problems are still sent.
      </p>
      <ProblemText problem={send.problem} />
      <p className="actions">
        <ActionButton action={send} className="first" type="submit" disabled={!all[0]?.length || !seconds}>
          {confirms ? "Silence the critical alert" : `Silence for ${exact(seconds)}`}
        </ActionButton>
        <button className="plain" type="button" onClick={onClose}>
          Cancel
        </button>
      </p>
      {/* Below the button, which must not move between the two presses. */}
      {confirms && (
        <p className="problem" role="alert">
          This silence mutes a critical alert that is firing. Press the button again to confirm.
        </p>
      )}
    </form>
  );
}
