import { expect, test } from "vitest";
import type { IncidentFact } from "../data/types";
import { clock, minute } from "../text/time";
import { endText, leftOutOnPaper, tasksOf, timesText, toneOfFact, turningMarks } from "./timeline";

const SINCE = "2026-12-22T12:08:07Z";
const UNTIL = "2026-12-22T12:10:30Z";

const fact = (kind: IncidentFact["kind"], more: Partial<IncidentFact> = {}): IncidentFact => ({
  since: SINCE,
  until: null,
  end: "none",
  is_to_the_minute: false,
  is_start_unobserved: false,
  kind,
  severity: "critical",
  text: "",
  by: null,
  ...more,
});
const ended = { end: "ended", until: UNTIL } as const;

test("what people wrote has no sign", () => {
  expect(toneOfFact(fact("impact"))).toBe("crit");
  expect(toneOfFact(fact("note", { by: "ann" }))).toBeNull();
});

test.each([
  [{}, ""],
  [{ end: "ongoing" }, "ongoing"],
  [{ end: "unknown" }, "end not recorded"],
  [ended, `until ${clock(Date.parse(UNTIL))}`],
  [{ ...ended, is_to_the_minute: true }, `until ${minute(Date.parse(UNTIL))}`],
  [{ end: "ended", until: "2026-12-22T12:08:40Z", is_to_the_minute: true }, ""],
] as const)("the end of %j", (more, text) => expect(endText(fact("event", more), Date.parse(SINCE))).toBe(text));

test("a start that the monitor did not see is not exact", () => {
  expect(timesText(fact("impact", { end: "ongoing", is_start_unobserved: true }), 0)).toBe(
    "began then or earlier; ongoing",
  );
});

test("a long timeline keeps problems and people on paper", () => {
  const short = [fact("impact"), fact("event")];
  expect(leftOutOnPaper(short).size).toBe(0);
  const long = [...short, ...Array.from({ length: 20 }, () => fact("event")), fact("note"), fact("problem")];
  expect(leftOutOnPaper(long).size).toBe(21);
});

test("charts show the end of the problem only when all of it is over", () => {
  const texts = (...facts: IncidentFact[]) => turningMarks(facts).map((mark) => mark.text);
  expect(texts(fact("event"))).toEqual([]);
  expect(texts(fact("impact", ended))).toEqual(["Problem began", "Problem ended"]);
  expect(texts(fact("impact", ended), fact("impact", { end: "ongoing" }))).toEqual(["Problem began"]);
});

test("notes that begin with to do are tasks", () => {
  const notes = [
    "To do: a disk of its own",
    "Done.",
    "To download the logs",
    "To do so, stop it",
    "to-do: ask ann",
  ].map((text) => fact("note", { text, by: "ben" }));
  expect(tasksOf(notes).map((task) => task.text)).toEqual(["A disk of its own", "Ask ann"]);
});
