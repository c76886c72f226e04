import { expect, test } from "vitest";
import type { TimelineEntry } from "../data/types";
import { leftOutOnPaper, tasksOf, toneOfEntry, turningMarks } from "./timeline";

const entry = (kind: TimelineEntry["kind"], text = "", by: string | null = null): TimelineEntry => ({
  at: "2026-12-22T00:48:07Z",
  kind,
  severity: "critical",
  text,
  by,
  of_other_incident: false,
});

test("only recoveries and ends are green, and what people wrote has no sign", () => {
  expect(toneOfEntry(entry("impact"))).toBe("crit");
  expect(toneOfEntry(entry("recovery"))).toBe("ok");
  expect(toneOfEntry(entry("note", "on it", "ann"))).toBeNull();
});

test("a long timeline keeps turning points and people on paper", () => {
  const short = [entry("impact"), entry("event")];
  expect(leftOutOnPaper(short).size).toBe(0);
  const long = [...short, ...Array.from({ length: 20 }, () => entry("event")), entry("note", "x", "ann"), entry("end")];
  expect(leftOutOnPaper(long).size).toBe(21);
});

test("charts show the turning points", () => {
  expect(turningMarks([entry("event"), entry("impact", "Quorum is lost.")]).map((mark) => mark.text)).toEqual([
    "Quorum is lost",
  ]);
});

test("notes that begin with to do are tasks", () => {
  const notes = [entry("note", "To do: a disk of its own", "ben"), entry("note", "Done.", "ben")];
  expect(tasksOf({ timeline: notes }).map((task) => task.text)).toEqual(["A disk of its own"]);
});
