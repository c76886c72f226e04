import { expect, test } from "vitest";
import { latencyOf, probeQuantileOf, quantileOf } from "./latency";

const MEDIAN = { probe_read_p50_seconds: 0.002, probe_read_p99_seconds: null };
const BOTH = { ...MEDIAN, probe_read_p99_seconds: 5 };

test.each([
  [[BOTH], "p99"],
  [[MEDIAN], "median"],
  [[MEDIAN, BOTH], "p99"],
  [[{}], "p99"],
])("%j is shown as %s", (values, name) => {
  expect(quantileOf("probe_read", values).name).toBe(name);
});

test.each([
  ["probe", BOTH, { source: "probe", name: "p99", seconds: 5 }],
  ["probe", MEDIAN, { source: "probe", name: "median", seconds: 0.002 }],
  ["server: range", { ...BOTH, server_read_p99_seconds: 0.1 }, { source: "server", name: "p99", seconds: 0.1 }],
  ["probe", {}, undefined],
  [null, BOTH, undefined],
])("the read latency from %s of %j", (source, totals, shown) => {
  const latency = latencyOf({ sources: { read_latency: source, write_latency: null }, totals }, "read");
  expect(latency).toEqual(shown && expect.objectContaining(shown));
});

test("a member has no p99 while its cluster has too few probes for one", () => {
  const both = { probe_read_p50_seconds: 0.001, probe_read_p99_seconds: 0.004 };
  expect(probeQuantileOf({ probe_read_p50_seconds: 0.001 }, [both]).name).toBe("median");
  expect(probeQuantileOf(both, [both]).name).toBe("p99");
});
