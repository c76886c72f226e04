import { expect, test } from "vitest";
import { tokensOf } from "./markdown";
import { excerptOf, type Section, search, sectionsOf } from "./search";

const PAGES = {
  "alarm.md": "# AlarmNospace\nWrites fail with `mvcc: database space exceeded`.\n## What to do\n- Take a backup.",
  "backups.md": `# Backups
The database needs space. See AlarmNospace if it is exceeded.
## Restore one
| flag | meaning |
|---|---|
| \`--at=TIME\` | a time (in UTC) |
<!-- hidden -->`,
};
const sections = Object.entries(PAGES).flatMap(([file, text]) => sectionsOf(file, tokensOf(text)));

test.each([
  ["alarmnospace", ["alarm.md", "backups.md", "alarm.md#what-to-do"]],
  ["database space exceeded", ["alarm.md", "backups.md"]],
  ["How do I restore backups?", ["backups.md#restore-one"]],
  ["restoring", ["backups.md#restore-one"]],
  ["--at=TIME", ["backups.md#restore-one"]],
  ["(in", ["backups.md#restore-one"]],
  ["what to do", ["alarm.md#what-to-do"]],
  ["hidden", []],
  ["restore mvcc", []],
  [".*", []],
  ["?", []],
])("the search for %j", (query, found) => {
  expect(search(sections, query).map(({ file, fragment }) => file + fragment)).toEqual(found);
});

test("an excerpt has whole words around the match", () => {
  const text = `${"before ".repeat(30)}Restores (fast) ${"after ".repeat(50)}`;
  const [before, first, , second, after] = excerptOf({ text } as Section, "restore (fast)");
  expect([first, second]).toEqual(["Restores", "(fast)"]);
  expect(before).toMatch(/^… (before ){9}$/);
  expect(after).toMatch(/^( after)+ …$/);
});

test.each(["runbook QuorumLost", "QuorumLost runbook", "Runbook for quorumlost"])(
  "%j finds that runbook first",
  (query) => {
    const pages = {
      "guide/alerts.md": "# Alerts\n## Runbooks\nEach alert has a runbook, such as the runbook for QuorumLost.",
      "runbooks/NoLeader.md": "# NoLeader\nSee the runbook QuorumLost.",
      "runbooks/QuorumLost.md": "# QuorumLost\nMost members are down.",
    };
    const all = Object.entries(pages).flatMap(([file, text]) => sectionsOf(file, tokensOf(text)));
    expect(search(all, query)[0]?.file).toBe("runbooks/QuorumLost.md");
  },
);
