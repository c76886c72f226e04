// What the pages behind the Overview show first, and what they show on request.
import { expect, test } from "vitest";
import type { Backups } from "../src/data/types";
import { changeAnswers, expectUsable, fakePages } from "./fake_pages";

const open = fakePages();

test("Settings shows the defaults on request", async () => {
  const { page } = await open("/ui/settings");
  expect(await page.locator("pre").innerText()).toBe("clusters:\n  - name: prod-eu\n");
  await page.getByLabel("default value").check();
  await page.getByText("dial_timeout: 5s").waitFor();
  await page.context().close();
});

test("Incidents asks for every severity, as `incident list` does", async () => {
  const { page } = await open("/ui/settings");
  const request = page.waitForRequest(/api\/v1\/incidents\?/);
  await page.getByRole("link", { name: "Incidents" }).click();
  expect((await request).url()).not.toContain("severity");
  await page.context().close();
});

test("Backups begins with the backups, and its commands wrap only at spaces", async () => {
  const command = `etcd-monitor backup restore-plan --cluster=prod-eu ${"--a-flag --cacert=/etc/etcd-monitor/ca.crt ".repeat(4)}--at=latest`;
  const { page } = await open("/ui/c/prod-eu/backups", (page) =>
    changeAnswers<Backups>(page, "/api/v1/backups", () => ({ restore_command: command })),
  );
  await page.locator(".title + section .backups").waitFor();
  expect(await page.getByText("restore-plan").count()).toBe(0);
  await page.getByRole("button", { name: "Restore" }).click();
  const code = page.locator(".command code").first();
  expect(await code.innerText()).toBe(command);
  for (const width of [320, 390, 500, 700]) {
    await page.setViewportSize({ width, height: 900 });
    const lines = await code.evaluate((element) => {
      const byTop = new Map<number, string>();
      const texts = document.createTreeWalker(element, NodeFilter.SHOW_TEXT);
      const letter = document.createRange();
      while (texts.nextNode()) {
        for (const [index, character] of [...(texts.currentNode.textContent ?? "")].entries()) {
          letter.setStart(texts.currentNode, index);
          letter.setEnd(texts.currentNode, index + 1);
          const { top } = letter.getBoundingClientRect();
          byTop.set(top, (byTop.get(top) ?? "") + character);
        }
      }
      return [...byTop.values()];
    });
    expect(lines.length).toBeGreaterThan(1);
    expect(lines.map((line) => line.trim()).join(" "), `${width} pixels`).toBe(command);
  }
  await page.context().close();
});

test("a restore is not called read-only", async () => {
  const { page } = await open("/ui/c/prod-eu/backups?restore");
  const label = page.getByText("Plan a restore of the whole cluster to the latest state");
  expect(await label.innerText()).toContain("replaces all of its data");
  expect(await label.innerText()).not.toContain("read-only");
  await page.context().close();
});

test("the error output of a benchmark is below its heading", async () => {
  const error = "etcd-monitor: bench: rpc error\n  at line 2";
  const { page } = await open("/ui/c/prod-eu/benchmark/6", (page) =>
    changeAnswers(page, "/api/v1/performance/benchmark/6", () => ({ state: "failed", error, result: null })),
  );
  expect(await page.locator("pre").innerText()).toBe(error);
  expect(await page.locator("h1").innerText()).not.toContain("rpc error");
  await expectUsable(page, "failed-benchmark");
  await page.context().close();
});

test.each(["", "/keys", "/benchmark", "/backups", "/incidents", "/metrics", "/events"])(
  "on a phone, no figure of the page %j is cut off",
  async (path) => {
    const { page } = await open(`/ui/c/prod-eu${path}`, (page) => page.setViewportSize({ width: 390, height: 900 }));
    await page.locator("main tbody td").first().waitFor();
    await expect.poll(() => page.locator("[aria-busy=true]").count(), { timeout: 20_000 }).toBe(0);
    const cut = await page
      .locator("main :is(table, td, .pick)")
      .evaluateAll((all) =>
        all
          .filter((each) => each.scrollWidth > each.clientWidth + 1 && getComputedStyle(each).overflowX !== "visible")
          .map((each) => each.textContent),
      );
    expect(cut).toEqual([]);
    await page.context().close();
  },
);
