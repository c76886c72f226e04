import { expect, test } from "vitest";
import { partsOf, printable } from "./names";

test.each([
  ["prod-eu", "prod-eu", ""],
  ["k8s-production-eu-central-0001", "k8s-production", "tral-0001"],
  ["a-cluster-with-a-long-name-🦊🦊", "a-cluster-with", "g-name-🦊🦊"],
])("%s", (name, start, end) => {
  const parts = partsOf(name, 24);
  expect(parts).toMatchObject({ start, end });
  expect(parts.start + parts.middle + parts.end).toBe(name);
});

test("control characters become visible, and other characters stay", () => {
  expect(printable("/a\n\u202egnp.exe/é👩‍💻")).toBe("/a\\u000a\\u202egnp.exe/é👩‍💻");
});
