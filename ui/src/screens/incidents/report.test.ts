import { afterAll, expect, test } from "vitest";
import { showInUtc } from "../../text/time";
import { periodOf } from "./report";

afterAll(() => showInUtc(false));

test.each([
  ["week", "2027-01-08T12:00", "2027-01-15T12:00"],
  ["month", "2027-01-01T00:00", "2027-01-15T12:00"],
  ["last", "2026-12-01T00:00", "2027-01-01T00:00"],
])("the period %s", (name, from, to) => {
  showInUtc(true);
  expect(periodOf(name, Date.parse("2027-01-15T12:00Z"))).toEqual([Date.parse(`${from}Z`), Date.parse(`${to}Z`)]);
});
