import { expect, test } from "vitest";
import { alertOf } from "../../judge/testing";
import { safetyOf } from "./choose";

test.each([
  ["no alerts", true, [], "ok"],
  ["an informational alert", true, [alertOf({ severity: "info" })], "ok"],
  ["a warning", true, [alertOf({ severity: "warning" })], "warn"],
  ["unknown alerts", true, undefined, "unknown"],
  ["no spare member", false, [], "warn"],
])("the start of a maintenance with %s", (_, isSafe, alerts, tone) => {
  expect(safetyOf(isSafe, alerts)[0]).toBe(tone);
});
