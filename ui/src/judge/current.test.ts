import { expect, test } from "vitest";
import { currentOf } from "./current";

const STATES = [
  { up: 1, reads: false, writes: false },
  { up: 1, reads: false, writes: true },
  { up: 1, reads: true, writes: true },
  { up: 0, reads: false, writes: false },
];

test.each([
  ["write_requests_per_second", 6, [6, "failing", "failing", null]],
  ["probe_read_p99_seconds", 1, [1, 1, "failing", null]],
  ["proposals_committed_per_second", 31, [31, 31, "failing", null]],
  ["error_ratio", 0, [0, null, null, null]],
  ["error_ratio", 1, [1, 1, 1, null]],
  ["watchers", 5, [5, 5, 5, null]],
])("%s of %d on a member that is healthy, full, without quorum and down", (metric, value, shown) => {
  expect(STATES.map(({ up, ...failing }) => currentOf(metric, { metrics: { up, [metric]: value }, failing }))).toEqual(
    shown,
  );
});
