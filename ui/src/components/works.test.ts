import { expect, test } from "vitest";
import type { WhatIf } from "../data/types";
import { memberOf } from "../judge/testing";
import { worksOf } from "./works";

const answer = (writes: boolean, current: boolean, old: boolean) =>
  ({ writes, linearizable_reads: current, serializable_reads: old }) as WhatIf;
const states = (...[data, members]: Parameters<typeof worksOf>) =>
  worksOf(data, members).map(({ what, state }) => `${what}: ${state}`);

test("without quorum, only old reads work", () => {
  expect(states(answer(false, false, true), [memberOf("ledger-1")])).toEqual([
    "Writes, leases, locks and elections: fail",
    "Linearizable reads (the client default): fail",
    "Serializable reads from ledger-1: work, but may be stale",
    "Watches: receive no events",
  ]);
  expect(states(answer(false, false, false), []).slice(2)).toEqual([
    "Serializable reads: fail",
    "Watches: receive no events",
  ]);
});

test("with quorum, all works", () => {
  expect(worksOf(answer(true, true, true), []).map(({ tone }) => tone)).toEqual(["ok", "ok", "ok"]);
});
