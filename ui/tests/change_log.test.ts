// The change log on the Backups page.
import { expect, test } from "vitest";
import type { Backups, ChangeLog } from "../src/data/types";
import { changeAnswers, expectUsable, fakePages } from "./fake_pages";

const open = fakePages();
const PAGE = "/ui/c/prod-eu/backups?restore=";
const PATH = "/api/v1/backups";

test("the commands have the chosen time and key, and a time in a gap is flagged", async () => {
  const { page, errors } = await open(PAGE);
  await page.getByText("Gap: etcd compacted its history").waitFor();
  await page.getByText(/^Covered, proven up to/).waitFor();
  const form = page.getByRole("region", { name: "Point-in-time recovery" });
  await form.getByText("get --at=TIME KEY").waitFor();
  await form.getByRole("button", { name: "Latest" }).click();
  await form.getByText(/get --at=\d/).waitFor();
  expect(await form.getByRole("status").innerText()).toBe("");
  const choose = async (hoursAgo: number) => {
    const time = Math.floor(Date.now() / 60_000) * 60_000 - hoursAgo * 3_600_000 + 7000;
    await form
      .getByLabel("Time")
      .fill(new Date(time - new Date(time).getTimezoneOffset() * 60_000).toISOString().slice(0, 19));
    return new Date(time).toISOString().replace(".000", "");
  };
  await form.getByLabel("Key or prefix").fill("/a b/$&");
  const time = await choose(1);
  const flags = "--config=/etc/etcd-monitor/config.yaml";
  expect(await form.locator("code").allInnerTexts()).toEqual([
    `etcd-monitor ctl ${flags} --cluster=prod-eu get --at=${time} '/a b/$&'`,
    `etcd-monitor ctl ${flags} --cluster=prod-eu revert --to=${time} '/a b/$&'`,
    `etcd-monitor backup restore-plan --at=${time} --scripts=restore-prod-eu-${time.replace(/[-:]/g, "")} ${flags} --cluster=prod-eu`,
  ]);
  await choose(4);
  await form.getByText("This time is in a gap of the change log.").waitFor();
  await expectUsable(page, "change-log");
  expect(errors()).toEqual([]);
  await page.context().close();
});

const EMPTY = { covered: [], gaps: [] };
test.each<[string, Partial<ChangeLog>]>([
  [
    "The change log is off: backup.changes.enabled is false.",
    { ...EMPTY, state: "off", why: "backup.changes.enabled is false" },
  ],
  ["The change log does not cover any time yet.", { ...EMPTY, state: "awaiting_backup" }],
  ["The disk is full.", { state: "stalled", why: "the disk is full", lag_seconds: 900 }],
])("the page says: %s", async (text, changes) => {
  const { page, errors } = await open(PAGE, (page) =>
    changeAnswers<Backups>(page, PATH, (answer) => ({ changes: { ...answer.changes, ...changes } })),
  );
  await page.getByRole("region", { name: "Change log" }).getByText(text).waitFor();
  expect(await page.getByText("Capturing").count()).toBe(0);
  expect(await page.getByText("--at=").count()).toBe(changes.covered ? 0 : 2);
  expect(errors()).toEqual([]);
  await page.context().close();
});

test("the backups of a monitor whose change log is off are listed", async () => {
  const { page, errors } = await open(PAGE, (page) =>
    changeAnswers<Backups>(page, PATH, (answer) => ({ changes: { ...answer.changes, ...EMPTY, state: "off" } })),
  );
  await page.getByRole("cell", { name: "prod-eu-3h.db", exact: true }).waitFor();
  await page.getByText("The change log is off").waitFor();
  expect(await page.getByText("Point-in-time recovery").count()).toBe(0);
  expect(errors()).toEqual([]);
  await page.context().close();
});
