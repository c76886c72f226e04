import { afterEach, expect, test } from "vitest";
import { fieldText, fieldTime, moment, sameDay, showInUtc, since, zone } from "./time";

afterEach(() => showInUtc(false));

const NOW = new Date(2026, 11, 22, 1, 58).getTime();

test.each([
  [new Date(2026, 11, 22, 1, 48, 7), "01:48", "01:48:07"],
  [new Date(2026, 11, 21, 13, 53), "Mon 13:53", "Mon 13:53"],
  [new Date(2026, 11, 14, 22, 50), "Mon 14 Dec, 22:50", "Mon 14 Dec, 22:50"],
  [new Date(2026, 11, 24, 6, 0), "Thu 06:00", "Thu 06:00"],
  [new Date(2027, 0, 2, 6, 0), "Sat 2 Jan, 06:00", "Sat 2 Jan, 06:00"],
  [new Date(2054, 4, 8, 6, 0), "Fri 8 May 2054, 06:00", "Fri 8 May 2054, 06:00"],
])("%s", (time, short, exact) => {
  expect(since(time.getTime(), NOW)).toBe(short);
  expect(moment(time.getTime(), NOW)).toBe(exact);
});

test("all times can be in UTC", () => {
  showInUtc(true);
  const now = Date.parse("2026-12-22T00:58:12Z");
  expect(moment(now, now)).toBe("00:58:12");
  expect(since(Date.parse("2026-12-21T23:50:00Z"), now)).toBe("Mon 23:50");
  expect(sameDay(now, Date.parse("2026-12-22T23:59:59Z"))).toBe(true);
  expect(zone(now)).toBe("UTC");
});

test.each([false, true])("a field has the same time as the page, in UTC: %s", (inUtc) => {
  showInUtc(inUtc);
  expect(fieldTime(fieldText(NOW))).toBe(NOW);
  expect(fieldTime("")).toBeNaN();
});
