import { readdirSync, readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { BOOKS, chaptersOf, readmeOf } from "./contents";
import { tokensOf } from "./markdown";

const DOCS = new URL("../../../docs/", import.meta.url);

test("chapters come from headings and first cells, and a page stays where it is listed last", () => {
  const readme = `# Book
See [prose](prose.md).
## Shortcuts
- [Quick](a.md), [part](b.md#part), [other book](../reference/c.md)
## Tasks
- [**A**](a.md)

| Area | Page |
|---|---|
| Data | [B](b.md) |
| | [C](c.md) |
`;
  const outline = chaptersOf("guide", tokensOf(readme)).map(({ title, pages }) => [
    title,
    pages.map((each) => each.title),
  ]);
  expect(outline).toEqual([
    ["Tasks", ["A"]],
    ["Data", ["B", "C"]],
  ]);
});

test.each(BOOKS)("the README of $folder lists all of its pages, so that the search finds them", ({ folder }) => {
  const chapters = chaptersOf(folder, tokensOf(readFileSync(new URL(readmeOf(folder), DOCS), "utf8")));
  const listed = [readmeOf(folder), ...chapters.flatMap(({ pages }) => pages.map(({ file }) => file))];
  const names = readdirSync(new URL(folder, DOCS)).filter((name) => name.endsWith(".md"));
  expect(listed.sort()).toEqual(names.map((name) => `${folder}/${name}`).sort());
});
