// What people type, against the real manual.
import { readdirSync, readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { tokensOf } from "./markdown";
import { search, sectionsOf } from "./search";

const DOCS = new URL("../../../docs/", import.meta.url);
// These come first on the page of results.
const sections = ["guide", "runbooks"].flatMap((folder) =>
  readdirSync(new URL(folder, DOCS))
    .filter((name) => name.endsWith(".md"))
    .map((name) => `${folder}/${name}`)
    .flatMap((file) => sectionsOf(file, tokensOf(readFileSync(new URL(file, DOCS), "utf8")))),
);

test.each([
  ["reset password", "guide/troubleshooting.md#i-forgot-my-password"],
  ["log out", "guide/dashboard.md#log-out"],
  ["logout", "guide/dashboard.md#log-out"],
  ["restore a cluster.", "guide/recovery.md"],
  ["How do I restore a cluster?", "guide/recovery.md"],
])("the first result for %j", (query, wanted) => {
  const [first] = search(sections, query);
  expect(`${first?.file}${first?.fragment}`).toContain(wanted);
});
