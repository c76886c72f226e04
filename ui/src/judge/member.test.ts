import { expect, test } from "vitest";
import type { Member } from "../data/types";
import { memberState, roleText, stateText } from "./member";
import { headline, memberOf } from "./testing";

const NOW = Date.parse("2026-12-08T14:32:07Z");
const slow = headline("A disk is slow.", "warning");

const shownAs = (changes: Partial<Member["display"]>) =>
  memberOf("infra2", { cause: "refused", display: { ...memberOf("").display, ...changes } });

test.each<[Partial<Member["display"]>, string]>([
  [{ state: "up", since_seconds: 41 * 86_400 }, "ok: up for 41 d"],
  [{ state: "reachable", since_seconds: null }, "ok: reachable"],
  [{ state: "alerting", tone: "warning", headline: slow, since_seconds: 720 }, "warn: A disk is slow, 12 min"],
  [{ state: "recovered", headline: headline("A disk was slow.", "notice") }, "ok: up. A disk was slow."],
  [{ state: "out_of_reach", tone: "warning" }, "warn: up, but out of reach, 60 s"],
  [{ state: "unreachable", tone: "critical" }, "crit: connection refused, 60 s"],
  [{ state: "unreachable", tone: "unknown" }, "unknown: connection refused, 60 s"],
  [{ state: "defragmenting", tone: "notice" }, "info: defragmenting, 60 s"],
  [{ state: "no_leader", tone: "warning", since_seconds: null }, "warn: up, but no leader"],
  [{ state: "cut_off", tone: "warning", since_seconds: 180 }, "warn: cut off for 3 min"],
  [{ state: "cut_off", tone: "warning", since_seconds: null }, "warn: cut off from the leader"],
])("%j is shown as %s", (display, expected) => {
  const { tone, text, fault } = memberState(shownAs(display), true, NOW);
  expect(`${tone}: ${text}`).toBe(expected);
  expect(fault).toBe(/^(warn|crit)/.test(expected));
});

test("no member looks healthy while the alerts are unknown", () => {
  expect(memberState(shownAs({}), false, NOW).tone).toBe("unknown");
  expect(memberState(shownAs({ state: "hung", tone: "critical" }), false, NOW).tone).toBe("crit");
});

test("the state without its alert does not have the age of the alert", () => {
  expect(stateText(shownAs({ state: "slow", headline: slow }))).toBe("slow");
});

test.each([
  ["serving", "follower"],
  ["down", "down"],
])("a follower that is %s is listed as %s", (state, text) => {
  const members = [
    { id_hex: "a", state },
    { id_hex: "b", state: "down" },
  ] as Member[];
  expect(roleText({ id_hex: "a", role: "follower" }, members)).toBe(text);
});
