import { expect, test } from "vitest";
import type { Alert, ClusterSummary, Incident } from "../data/types";
import { countIncidents, openIncidents, peopleByCluster } from "./incidents";
import { alertOf } from "./testing";

const down = alertOf({ id: "down", rule: "MemberUnreachable", incident_id: "1", rank: 0 });
const risk = alertOf({ id: "risk", severity: "critical", incident_id: "1", rank: 1 });
const slow = alertOf({ id: "slow", rule: "FsyncSlow", incident_id: "2", rank: 2 });
const soon = alertOf({ id: "soon", state: "pending", rank: 3 });
const ranked = (...ids: string[]) => ids.map((id, rank) => ({ id, rank }) as Incident);

const show = (alerts: Alert[], incidents: Incident[] = []) =>
  openIncidents(alerts, incidents).map((each) => `${each.id}: ${each.alerts.map((alert) => alert.id).join(" ")}`);

test("alerts of an incident are together, in the monitor's order", () => {
  expect(show([slow, risk, down, soon])).toEqual(["1: down risk", "2: slow"]);
  expect(show([soon])).toEqual([]);
});

test("incidents are in the monitor's order", () => {
  expect(show([down, slow], ranked("2", "1"))).toEqual(["2: slow", "1: down"]);
  expect(show([down, slow], ranked("1", "2"))).toEqual(["1: down", "2: slow"]);
  expect(show([down, slow], ranked("2"))).toEqual(["2: slow", "1: down"]);
});

test("someone works on a cluster if all of its active incidents are acknowledged", () => {
  const of = (cluster: string, by: string | null, isActive = true) =>
    ({ cluster, acknowledgement: by && { by }, has_active_problem: isActive }) as Incident;
  const people = peopleByCluster([of("a", "ann"), of("a", null, false), of("b", "ben"), of("b", null)]);
  expect([...people]).toEqual([["a", "ann"]]);
});

test("the number of incidents does not depend on the incident that an alert had when it fired", () => {
  const clusters = ["a", "b"].map((name) => ({ name, open_incidents: { count: 1 } }) as ClusterSummary);
  const alerts = [null, null, "7"].map((incident_id, id) => alertOf({ id: `${id}`, cluster: "a", incident_id }));
  expect(countIncidents(alerts, clusters)).toBe(1);
  expect(countIncidents([...alerts, alertOf({ cluster: "(monitor)" })], clusters)).toBe(2);
  expect(countIncidents([], clusters)).toBe(0);
});
