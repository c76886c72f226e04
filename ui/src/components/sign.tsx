// The five signs of state. Each has its own shape, so that colour is not needed.
import type { Headline, Severity } from "../data/types";
import type { Tone } from "../judge/member";

const SHAPES: Record<Tone, JSX.Element> = {
  ok: <circle cx="6" cy="6" r="4.5" />,
  warn: <path d="M6 1 11.5 11H.5z" />,
  crit: <path d="M2.6.8 6 4.2 9.4.8l1.8 1.8L7.8 6l3.4 3.4-1.8 1.8L6 7.8 2.6 11.2.8 9.4 4.2 6 .8 2.6z" />,
  info: <circle cx="6" cy="6" r="3.7" fill="none" strokeWidth="1.6" />,
  unknown: <circle cx="6" cy="6" r="4.2" fill="none" strokeWidth="1.6" strokeDasharray="2 2" />,
};
const WORDS: Record<Tone, string> = {
  ok: "OK",
  warn: "warning",
  crit: "critical",
  info: "information",
  unknown: "unknown",
};
const TONES: Record<Severity | Headline["tone"], Tone> = {
  ok: "ok",
  info: "info",
  notice: "warn",
  warning: "warn",
  critical: "crit",
  unknown: "unknown",
};

export const toneOf = (level: Severity | Headline["tone"]): Tone => TONES[level];

export function Sign({ tone }: { tone: Tone }) {
  return (
    <svg className={`sign ${tone}`} viewBox="0 0 12 12" role="img" aria-label={`${WORDS[tone]}: `}>
      {SHAPES[tone]}
    </svg>
  );
}
