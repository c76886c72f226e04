// Times for people, all in one time zone: that of the browser, or UTC. The tooltips have UTC.

interface Formats {
  clock: Intl.DateTimeFormat;
  minute: Intl.DateTimeFormat;
  weekday: Intl.DateTimeFormat;
  day: Intl.DateTimeFormat;
  date: Intl.DateTimeFormat;
  month: Intl.DateTimeFormat;
  zone: Intl.DateTimeFormat;
}

function formatsOf(timeZone?: "UTC"): Formats {
  const of = (options: Intl.DateTimeFormatOptions) => new Intl.DateTimeFormat("en-GB", { timeZone, ...options });
  return {
    clock: of({ hour: "2-digit", minute: "2-digit", second: "2-digit" }),
    minute: of({ hour: "2-digit", minute: "2-digit" }),
    weekday: of({ weekday: "short" }),
    day: of({ day: "numeric", month: "short" }),
    date: of({ day: "numeric", month: "short", year: "numeric" }),
    month: of({ month: "long", year: "numeric" }),
    zone: of({ timeZoneName: "short" }),
  };
}

let isUtc = false;
let formats = formatsOf();

/** Of all times from now on. */
export function showInUtc(on: boolean): void {
  if (on === isUtc) return;
  isUtc = on;
  formats = formatsOf(on ? "UTC" : undefined);
}

const DAY_LENGTH = 86_400_000;

export const clock = (time: number) => formats.clock.format(time);
export const minute = (time: number) => formats.minute.format(time);
export const day = (time: number) => formats.day.format(time);
export const date = (time: number) => formats.date.format(time);
export const month = (time: number) => formats.month.format(time);
export const utc = (time: number) => `${new Date(time).toISOString().slice(0, 19).replace("T", " ")} UTC`;

/** "CET"; it may differ between summer and winter. */
export const zone = (time: number) =>
  formats.zone.formatToParts(time).find((part) => part.type === "timeZoneName")?.value ?? "";

/** Milliseconds that the clocks of the page's time zone are ahead of UTC. */
export const zoneOffset = (time: number) => (isUtc ? 0 : -new Date(time).getTimezoneOffset() * 60_000);

/** For a field of the type datetime-local, in the time zone of the page. */
export function fieldText(time: number, withSeconds = false): string {
  return new Date(time + zoneOffset(time)).toISOString().slice(0, withSeconds ? 19 : 16);
}

/** NaN if the field is empty. */
export const fieldTime = (text: string) => Date.parse(isUtc ? `${text}Z` : text);

export function sameDay(a: number, b: number): boolean {
  if (isUtc) return Math.floor(a / DAY_LENGTH) === Math.floor(b / DAY_LENGTH);
  return new Date(a).toDateString() === new Date(b).toDateString();
}

/** "Mon 09:41" this week, else "Mon 14 Dec, 09:41", with the year if it is over half a year away. */
function otherDay(time: number, now: number): string {
  const days = Math.abs(now - time) / DAY_LENGTH;
  const ofDay = days < 6 ? "" : ` ${days < 183 ? day(time) : date(time)},`;
  return `${formats.weekday.format(time)}${ofDay} ${minute(time)}`;
}

/** For lists of events: "14:14:58" today. */
export const moment = (time: number, now: number) => (sameDay(time, now) ? clock(time) : otherDay(time, now));

/** "14:32" today. */
export const since = (time: number, now: number) => (sameDay(time, now) ? minute(time) : otherDay(time, now));

/** "Mon 18:50 to 19:50" */
export const span = (from: number, to: number, now: number) =>
  `${since(from, now)} to ${sameDay(from, to) ? minute(to) : since(to, now)}`;

export function parse(time: string | null | undefined): number | undefined {
  const value = time ? Date.parse(time) : Number.NaN;
  return Number.isNaN(value) ? undefined : value;
}

/** Seconds from a time of the API until now. */
export function secondsSince(time: string | null | undefined, now: number): number | undefined {
  const value = parse(time);
  return value === undefined ? undefined : Math.max(0, (now - value) / 1000);
}
