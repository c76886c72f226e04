// Numbers as an operator reads them, always with their unit. Unknown values are a dash, never 0.

export const UNKNOWN = "—";

const SIZES = ["B", "kB", "MB", "GB", "TB", "PB"] as const;

/** 2.57, 12.6, 640: as many digits as help. */
export function digits(value: number, count = 3): string {
  if (value === 0) return "0";
  const whole = Math.max(1, Math.floor(Math.log10(Math.abs(value))) + 1);
  return value.toFixed(Math.min(3, Math.max(0, count - whole)));
}

/** The unit for a size, and its number of bytes. */
export function sizeUnit(bytes: number): { unit: string; factor: number } {
  let index = 0;
  while (index < SIZES.length - 1 && Math.abs(bytes) >= 999.5 * 1000 ** index) index += 1;
  return { unit: SIZES[index] ?? "B", factor: 1000 ** index };
}

/** "2.57 GB", as etcdctl prints sizes. */
export function size(bytes: number | null | undefined, count = 3): string {
  if (bytes === null || bytes === undefined) return UNKNOWN;
  const { unit, factor } = sizeUnit(bytes);
  return `${factor === 1 ? Math.round(bytes) : digits(bytes / factor, count)} ${unit}`;
}

/** "3.9": the unit is in the heading. */
export function milliseconds(seconds: number | null | undefined): string {
  return seconds === null || seconds === undefined ? UNKNOWN : digits(seconds * 1000, seconds < 0.01 ? 2 : 3);
}

/** "640 ms", "1.2 s". */
export function duration(seconds: number | null | undefined): string {
  if (seconds === null || seconds === undefined) return UNKNOWN;
  if (seconds < 0.9995) return `${milliseconds(seconds)} ms`;
  return seconds < 60 ? `${digits(seconds, 2)} s` : age(seconds);
}

export function number(value: number | null | undefined, count = 3): string {
  return value === null || value === undefined ? UNKNOWN : digits(value, count);
}

/** Per second; the unit is in the heading. A rare event is not rounded to 0. */
export function rate(value: number | null): string {
  return value !== null && value > 0 && value < 0.01 ? "< 0.01" : number(value);
}

export function integer(value: number | null | undefined): string {
  return value === null || value === undefined ? UNKNOWN : String(Math.round(value));
}

/** A rare request is not rounded to 0. */
export const wholeRate = (value: number | null | undefined) => (value && value < 0.5 ? "< 1" : integer(value));

export function percent(part: number | null | undefined, whole: number | null | undefined): string {
  if (part === null || part === undefined || !whole) return UNKNOWN;
  const value = (100 * part) / whole;
  return `${value > 0 && value < 1 ? "under 1" : Math.round(value)} %`;
}

/** How long something has lasted: "48 s", "17 min", "3 h", "12 d". */
export function age(seconds: number | null | undefined): string {
  if (seconds === null || seconds === undefined) return UNKNOWN;
  const value = Math.max(0, seconds);
  if (value < 120) return `${Math.floor(value)} s`;
  if (value < 120 * 60) return `${Math.floor(value / 60)} min`;
  if (value < 48 * 3600) return `${Math.floor(value / 3600)} h`;
  return `${Math.floor(value / 86400)} d`;
}

/** How long something lasted: "48 s", "21 min 38 s", "2 h 14 min", "3 d 4 h". */
export function exact(seconds: number | null | undefined): string {
  if (seconds === null || seconds === undefined) return UNKNOWN;
  const value = Math.max(0, Math.round(seconds));
  const [size, unit, part, of] = [
    [60, "min", 1, "s"] as const,
    [3600, "h", 60, "min"] as const,
    [86400, "d", 3600, "h"] as const,
  ].findLast(([length]) => value >= length) ?? [1, "s", 1, ""];
  const rest = Math.floor((value % size) / part);
  return `${Math.floor(value / size)} ${unit}${rest > 0 ? ` ${rest} ${of}` : ""}`;
}

const UNIT_SECONDS: Record<string, number> = { s: 1, m: 60, h: 3600, d: 86400, w: 604800 };
const DURATION_PART = /(\d+(?:\.\d+)?) *((?:second|sec|minute|min|hour|hr|day|week)s?|[smhdw]) */g;
// The API counts nanoseconds in 64 bits.
const LONGEST_DURATION = 100 * 365 * 86400;

/** Whole seconds of "1h30m", "1 h 30 min" or "30 minutes"; undefined: it is no positive duration. */
export function parseDuration(text: string): number | undefined {
  if (text.replace(DURATION_PART, "").trim() !== "") return undefined;
  const parts = [...text.matchAll(DURATION_PART)];
  const seconds = Math.round(
    parts.reduce((sum, [, n, unit = ""]) => sum + Number(n) * (UNIT_SECONDS[unit.charAt(0)] ?? 0), 0),
  );
  return seconds > 0 && seconds <= LONGEST_DURATION ? seconds : undefined;
}

/** For what is far: "3 days", "7 months". */
export function longTime(seconds: number): string {
  const days = seconds / 86400;
  if (days < 2) return age(seconds);
  if (days < 60) return `${Math.round(days)} days`;
  return days < 730 ? `${Math.round(days / 30.4)} months` : `${Math.round(days / 365)} years`;
}

export function count(number: number, one: string, many = `${one}s`): string {
  return `${number} ${number === 1 ? one : many}`;
}

/** "infra1, infra2 and infra3" */
export function list(names: readonly string[]): string {
  return names.length < 2 ? (names[0] ?? "") : `${names.slice(0, -1).join(", ")} and ${names[names.length - 1]}`;
}
