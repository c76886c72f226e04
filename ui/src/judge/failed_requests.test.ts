import { expect, test } from "vitest";
import { failedRatio, failedShare, rejectedText } from "./failed_requests";

test.each([
  [null, "—"],
  [0, "0 %"],
  [0.0002, "< 0.1 %"],
  [0.004, "0.4 %"],
  [0.219, "22 %"],
  [1, "100 %"],
])("a ratio of %s is shown as %s", (ratio, text) => {
  expect(failedShare(ratio)).toBe(text);
});

test("no failures are no measurement while writes fail", () => {
  expect(failedRatio({ error_ratio: 0, failing: { reads: false, writes: true } })).toBeNull();
  expect(failedRatio({ error_ratio: 0, failing: { reads: false, writes: false } })).toBe(0);
});

test("rejections are named by the most frequent method and code", () => {
  const denied = { code: "PermissionDenied", method: "Range", per_second: 4 };
  expect(rejectedText({ rejected: null })).toBe("");
  expect(rejectedText({ rejected: [denied] })).toBe("Range: PermissionDenied");
  expect(rejectedText({ rejected: [denied, { ...denied, method: "Put" }] })).toBe("mostly Range: PermissionDenied");
});
