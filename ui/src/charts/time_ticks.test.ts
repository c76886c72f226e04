import { afterEach, expect, test, vi } from "vitest";
import { showInUtc } from "../text/time";
import { timeTicks } from "./time_ticks";

const [DESKTOP, PHONE] = [110, 36];
const rangeOf = (from: string, to: string) => ({ from: Date.parse(`${from}Z`), to: Date.parse(`${to}Z`) });

afterEach(() => {
  showInUtc(false);
});

test.each([
  ["2027-01-02T19:53:50", "2027-01-02T20:08:50", DESKTOP, "19:54 19:56 19:58 20:00 20:02 20:04 20:06 20:08"],
  ["2027-01-02T19:53:50", "2027-01-02T20:08:50", PHONE, "19:55 20:00 20:05"],
  ["2027-01-02T19:08:43", "2027-01-02T19:49:26", PHONE, "19:10 19:20 19:30 19:40"],
  ["2027-01-02T19:08:43", "2027-01-02T19:09:50", PHONE, "19:09:00 19:09:30"],
  ["2027-01-02T09:10:00", "2027-01-03T09:10:00", PHONE, "12:00 18:00 3 Jan 06:00"],
  ["2027-01-02T09:10:00", "2027-02-01T09:10:00", DESKTOP, "4 Jan 11 Jan 18 Jan 25 Jan 1 Feb"],
  ["2027-01-02T09:10:00", "2027-05-20T09:10:00", DESKTOP, "1 Feb 1 Mar 1 Apr 1 May"],
  ["2027-01-02T09:10:00", "2027-01-02T09:10:00", DESKTOP, ""],
])("from %s to %s, with room for %i letters", (from, to, room, labels) => {
  showInUtc(true);
  const ticks = timeTicks(rangeOf(from, to), room);
  expect(ticks.map(({ text }) => text).join(" ")).toBe(labels);
});

test("every range has two labels or more, and they do not overlap", () => {
  for (const room of [PHONE, DESKTOP]) {
    for (let length = 5000; length < 1e11; length *= 1.07) {
      const from = Date.UTC(2027, 0, 2) + 7.3 * length;
      const ticks = timeTicks({ from, to: from + length }, room);
      expect(ticks.length, `${length} ms`).toBeGreaterThanOrEqual(2);
      const distance = (room * ((ticks[1]?.at ?? 0) - (ticks[0]?.at ?? 0))) / length;
      expect(distance, `${length} ms`).toBeGreaterThan(ticks[0]?.text.length ?? 0);
    }
  }
});

test("days begin at local midnight, also after a change of daylight saving time", () => {
  const change = Date.parse("2027-03-28T01:00:00Z");
  const offset = vi.spyOn(Date.prototype, "getTimezoneOffset").mockImplementation(function (this: Date) {
    return this.getTime() < change ? -60 : -120;
  });
  const ticks = timeTicks(rangeOf("2027-03-26T12:00:00", "2027-03-29T12:00:00"), PHONE);
  offset.mockRestore();
  const times = ticks.map(({ at }) => new Date(at).toISOString().slice(8, 13));
  expect(times).toEqual(["26T23", "27T23", "28T22"]);
});

test("elapsed time is round from the start of the range", () => {
  const ticks = timeTicks({ from: 1234, to: 61_234 }, PHONE, (time) => `${time / 1000} s`);
  expect(ticks.map(({ text }) => text)).toEqual(["0 s", "15 s", "30 s", "45 s", "60 s"]);
});
