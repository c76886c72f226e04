import { expect, test } from "vitest";
import { age, duration, exact, integer, list, longTime, milliseconds, parseDuration, percent, size } from "./units";

test.each([
  [size(2_570_000_000), "2.57 GB"],
  [size(8_589_934_592, 2), "8.6 GB"],
  [size(20_480), "20.5 kB"],
  [size(999_999), "1.00 MB"],
  [size(902), "902 B"],
  [size(0), "0 B"],
  [size(null), "—"],
  [milliseconds(0.0039), "3.9"],
  [milliseconds(0.64), "640"],
  [milliseconds(null), "—"],
  [duration(0.64), "640 ms"],
  [duration(1.25), "1.3 s"],
  [duration(4000), "66 min"],
  [exact(48), "48 s"],
  [exact(1298), "21 min 38 s"],
  [exact(8040), "2 h 14 min"],
  [exact(120), "2 min"],
  [exact(276000), "3 d 4 h"],
  [integer(0), "0"],
  [percent(38, 100), "38 %"],
  [percent(1, 1000), "under 1 %"],
  [percent(0, 1000), "0 %"],
  [percent(5, null), "—"],
  [age(48), "48 s"],
  [age(102), "102 s"],
  [age(17 * 60 + 59), "17 min"],
  [age(3 * 3600), "3 h"],
  [age(41 * 86400), "41 d"],
  [age(-3), "0 s"],
  [age(null), "—"],
  [longTime(7 * 30.4 * 86400), "7 months"],
  [list([]), ""],
  [list(["a"]), "a"],
  [list(["a", "b", "c"]), "a, b and c"],
])("%s", (text, expected) => {
  expect(text).toBe(expected);
});

test.each([
  ["30m", 1800],
  ["1h30m", 5400],
  [" 1 h 30 min ", 5400],
  ["1.5d", 129_600],
  ["2w", 1_209_600],
  ["", undefined],
  ["30", undefined],
  ["0m", undefined],
  ["-1h", undefined],
  ["1,5h", undefined],
  ["30 minutes", 1800],
  ["1 hour 30 mins", 5400],
  ["2 days", 172_800],
  ["5ms", undefined],
  ["1 month", undefined],
  ["99999999w", undefined],
])("the duration %j has %s seconds", (text, seconds) => {
  expect(parseDuration(text)).toBe(seconds);
});
