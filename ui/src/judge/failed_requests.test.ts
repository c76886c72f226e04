import { expect, test } from "vitest";
import { failedShare } from "./failed_requests";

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
