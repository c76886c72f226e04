import { expect, test } from "vitest";
import type { Member } from "../data/types";
import { type MemberContext, memberState } from "./member";
import { alertOf, memberOf } from "./testing";

const NOW = Date.parse("2026-12-08T14:32:07Z");
const headline = { text: "A disk is slow.", impact: "", tone: "warning", since: null, until: null } as const;
const slow = alertOf({ rule: "FsyncSlow", headline, subject: "infra2", firing_since: "2026-12-08T14:20:07Z" });
const started = NOW / 1000 - 41 * 86_400;

test.each<[string, Partial<Member>, Partial<MemberContext>, string]>([
  ["is well", {}, {}, "ok: up for 41 d"],
  ["is not well before the alerts are known", {}, { alerts: undefined }, "unknown: up for 41 d"],
  ["is slow", {}, { alerts: [slow] }, "warn: A disk is slow, 12 min"],
  ["is not concerned by the alert of another", {}, { alerts: [{ ...slow, subject: "infra1" }] }, "ok: up for 41 d"],
  ["is not concerned by a pending alert", {}, { alerts: [{ ...slow, state: "pending" }] }, "ok: up for 41 d"],
  [
    "was slow",
    {},
    {
      alerts: [
        { ...slow, problem_ended_at: "2026-12-08T14:31:00Z", headline: { ...headline, text: "A disk was slow." } },
      ],
    },
    "ok: up. A disk was slow.",
  ],
  ["is out of reach", { state: "out_of_reach", reach: "hung" }, {}, "warn: up, but out of reach, 60 s"],
  ["is starting", { state: "starting", reach: "unreachable" }, {}, "warn: starting"],
  ["has no witness", { state: "unknown", reach: "unreachable", cause: "timeout" }, {}, "unknown: timeout, 60 s"],
  ["is slow before an alert fires", { state: "slow" }, {}, "warn: slow"],
  [
    "is down",
    { state: "down", reach: "unreachable", cause: "refused" },
    { alerts: [slow] },
    "crit: connection refused, 60 s",
  ],
  ["is full without an alarm", { db_size: 68e6, db_quota: 67e6 }, {}, "warn: over its quota"],
  ["has no leader", {}, { hasLeader: false }, "warn: up, but no leader"],
  ["is cut off", {}, { cutFor: 180 }, "warn: cut off for 3 min"],
])("a member %s", (_, changes, context, expected) => {
  const usual = { cutFor: undefined, startedAt: started, alerts: [] };
  const { tone, text } = memberState(memberOf("infra2", changes), { ...usual, ...context }, NOW);
  expect(`${tone}: ${text}`).toBe(expected);
});
