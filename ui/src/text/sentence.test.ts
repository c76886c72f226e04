import { expect, test } from "vitest";
import { sentence } from "./sentence";

test.each([
  ["the disk hangs", "The disk hangs."],
  ["m1 is down.", "m1 is down."],
  ["etcd-monitor did not respond", "etcd-monitor did not respond."],
  ["etcd has no quorum", "etcd has no quorum."],
])("%j as a sentence", (text, expected) => {
  expect(sentence(text)).toBe(expected);
});
