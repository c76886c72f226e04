import { expect, test } from "vitest";
import type { ClusterSummary } from "../data/types";
import { fleetOf } from "./fleet";

const CLUSTERS = Object.entries({ "well-10": -3e13, "well-9": -3e13, silent: 0, at_risk: -1e13, lost: 1.9e13 }).map(
  ([name, urgency]) => ({ name, urgency }) as ClusterSummary,
);

test("the most urgent come first, and equally urgent ones by name", () => {
  expect(fleetOf(CLUSTERS).map(({ name }) => name)).toEqual(["lost", "silent", "at_risk", "well-9", "well-10"]);
});

test("names have their numbers in order", () => {
  expect(fleetOf(CLUSTERS, "name").slice(-2)).toMatchObject([{ name: "well-9" }, { name: "well-10" }]);
});
