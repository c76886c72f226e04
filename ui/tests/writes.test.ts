// The table of writes on the Metrics, Keys and incident pages.
import type { Page } from "playwright-core";
import { expect, test } from "vitest";
import type { WriteHistory } from "../src/data/types";
import { HOSTILE } from "./fake_api.mjs";
import { incidentId } from "./fake_incidents.mjs";
import { changeAnswers, expectUsable, fakePages } from "./fake_pages";

const open = fakePages();
const PATH = "/api/v1/writes";
const KEYS = "/ui/c/prod-eu/keys?writes=1h";
const POLL = { timeout: 20_000 };

const row = (page: Page, name: string) => page.locator(".write-table tbody tr", { hasText: name });
const figures = (page: Page, name: string) => () => row(page, name).locator(".num").allInnerTexts();
const names = (page: Page) => page.locator(".write-table tbody th bdi").allTextContents();
const withAnswer = (change: (answer: WriteHistory) => Partial<WriteHistory>) => (page: Page) =>
  changeAnswers(page, PATH, change);

/** In the strip of the last hour. */
async function pointAt(page: Page, minutesAgo: number): Promise<void> {
  const strip = page.locator(".write-table .heat").first();
  await strip.scrollIntoViewIfNeeded();
  const box = await strip.boundingBox();
  if (!box) throw new Error("there is no strip");
  await page.mouse.move(box.x + box.width * (1 - minutesAgo / 60), box.y + 8, { steps: 3 });
}

async function drag(page: Page, from: number, to: number): Promise<void> {
  await pointAt(page, from);
  await page.mouse.down();
  await pointAt(page, to);
  await page.mouse.up();
}

test.each([KEYS, "/ui/c/prod-eu/metrics?from=1h"])("pointing and dragging change the figures in %s", async (path) => {
  const { page, errors } = await open(path);
  await page.getByText("Reads and failed transactions are not included.").waitFor();
  await pointAt(page, 22);
  await expect.poll(figures(page, "widgets"), POLL).toEqual(["550", "0.20"]);
  await pointAt(page, 48.5);
  await expect.poll(figures(page, "widgets"), POLL).toEqual(["—", "0.20"]);

  await drag(page, 26, 21);
  await page.getByText(/^selected: /).waitFor();
  await expect.poll(figures(page, "shop/cart"), POLL).toEqual(["540", "0"]);
  await page.getByRole("button", { name: "Bytes" }).click();
  await expect.poll(figures(page, "widgets"), POLL).toEqual(["1.10 MB", "400 B"]);
  await page.getByRole("button", { name: "Clear selection" }).click();
  await expect.poll(async () => (await names(page))[0], POLL).toBe("configmaps");
  expect(new URL(page.url()).searchParams.get("measure")).toBe("bytes");
  expect(errors()).toEqual([]);
  await page.context().close();
});

test("a period is selected with the keyboard, and opens in Metrics", async () => {
  const { page } = await open(KEYS);
  await row(page, "leases").waitFor();
  await page.getByRole("region", { name: /^Writes:/ }).focus();
  for (let minute = 0; minute < 26; minute += 1)
    await page.keyboard.press(minute < 21 ? "ArrowLeft" : "Shift+ArrowLeft");
  await page.getByText(/^selected: /).waitFor();
  await expect.poll(figures(page, "widgets"), POLL).toEqual(["550", "0.20"]);
  await page.keyboard.press("Enter");
  await page.waitForURL(/metrics\?from=.*&to=/);
  await expect.poll(figures(page, "widgets"), POLL).toEqual(["550", "0.20"]);
  await page.context().close();
});

test("smaller groups and details are unfolded, and a gap has no cell", async () => {
  const { page } = await open(KEYS);
  await page.getByRole("button", { name: "Show 2 more" }).click();
  await page.getByRole("button", { name: "Details of widgets.example.com" }).click();
  await page.getByRole("button", { name: "Details of leases" }).click();
  expect((await names(page)).join(" ")).toBe(
    "widgets.example.com leases kube-system events pods nodes configmaps secrets others",
  );
  expect(await figures(page, "secrets")()).toEqual(["< 0.01", "< 0.01"]);
  const isPainted = (minutesAgo: number) =>
    row(page, "leases")
      .locator(".known")
      .evaluate((path: SVGPathElement, x) => path.isPointInFill(new DOMPoint(x, 0.5)), 1000 * (1 - minutesAgo / 60));
  expect([await isPainted(55.1), await isPainted(48.6), await isPainted(40.1)]).toEqual([true, false, true]);
  await page.getByText("Hatched times have no samples.").waitFor();
  await page.context().close();
});

test("the sizes on the Keys page have the rates of the history", async () => {
  const { page } = await open(KEYS);
  const rate = (prefix: string) => () =>
    page.locator(".prefix-table tr", { hasText: prefix }).locator(".by-writes").innerText();
  await expect.poll(rate("/registry/leases/"), POLL).toBe("38.0");
  expect(await rate("/registry/endpointslices/")()).toBe("—");
  await page.context().close();
});

test("an incident about space ranks its writes by bytes, until the user picks their number", async () => {
  const { page, errors } = await open(`/ui/incidents/${incidentId("ledger")}`);
  await row(page, "leases").getByText("kubelet").waitFor();
  const isFirst = async (a: string, b: string) => (await names(page)).find((name) => [a, b].includes(name)) === a;
  expect(await isFirst("configmaps", "leases")).toBe(true);
  await page.getByRole("button", { name: "Writes", exact: true }).click();
  await expect.poll(() => isFirst("leases", "configmaps"), POLL).toBe(true);
  expect(errors()).toEqual([]);
  await page.context().close();
});

const NOTHING = { groups: [], summary: null };
test.each<[string, Partial<WriteHistory>]>([
  ["No writes in this period.", NOTHING],
  ["This period was not sampled, so its writes are unknown.", { ...NOTHING, total: null }],
  ["Writes are not being sampled: key_usage.writes is false.", { problem: "key_usage.writes is false" }],
  [
    "ss -tin",
    {
      other_load: { kind: "reads", text: "Reads rose from 40 to 900 a second.", host: "10.0.0.1", command: "ss -tin" },
    },
  ],
])("the page says: %s", async (text, changes) => {
  const { page, errors } = await open(
    KEYS,
    withAnswer(() => changes),
  );
  await page.locator(".writes").getByText(text).waitFor();
  expect(await page.locator(".write-table").count()).toBe(changes.groups ? 0 : 1);
  expect(errors()).toEqual([]);
  await page.context().close();
});

test.each([
  [403, "You may not see the writes"],
  [404, "The monitor did not provide the writes"],
  [503, "The writes could not be loaded"],
])("status %i is explained, and the rest of the page works", async (status, text) => {
  const { page } = await open(KEYS, (page) =>
    page.route(`**${PATH}?*`, (route) => route.fulfill({ status, json: { detail: "the reason" } })),
  );
  await page.locator(".writes").getByText(`${text}: the reason`).waitFor();
  await page.getByRole("heading", { name: /holds 49 %/ }).waitFor();
  await page.context().close();
});

test("without the permission `keys`, the writes are neither requested nor shown", async () => {
  const requested: string[] = [];
  const { page } = await open(KEYS, async (page) => {
    page.on("request", (request) => requested.push(new URL(request.url()).pathname));
    await changeAnswers(page, "/auth/me", () => ({ authentication: true, may: ["read"], clusters: [] }));
  });
  await page.getByText("Your roles do not include the permission “keys”.").waitFor();
  expect(await page.locator(".writes").count()).toBe(0);
  expect(requested).not.toContain(PATH);
  await page.context().close();
});

test("without `api.keys`, the writes have no single keys", async () => {
  const { page } = await open(
    KEYS,
    withAnswer(() => ({ shows_keys: false })),
  );
  await page.getByText("Single keys are shown only with").waitFor();
  expect(await names(page)).toContain("shop");
  expect(await names(page)).not.toContain("shop/cart");
  await page.context().close();
});

test("without `api.keys`, the Keys page shows the prefixes, and does not request keys", async () => {
  const requested: string[] = [];
  const { page, errors } = await open(KEYS, async (page) => {
    page.on("request", (request) => requested.push(new URL(request.url()).pathname));
    await withAnswer(() => ({ shows_keys: false }))(page);
  });
  await page.getByText("To browse keys and values, set").waitFor();
  await page.getByRole("heading", { name: /holds 49 %/ }).waitFor();
  await row(page, "leases").getByRole("link").click();
  await page.getByRole("link", { name: "All prefixes" }).waitFor();
  expect(requested.filter((path) => /\/kv(\/prefixes)?$/.test(path))).toEqual([]);
  expect(await page.getByRole("alert").count()).toBe(0);
  expect(errors()).toEqual([]);
  await page.context().close();
});

test("hostile and very long names are only text", async () => {
  const hostile = [...HOSTILE, "x".repeat(200)];
  const { page, errors } = await open(
    KEYS,
    withAnswer(({ groups }) => ({
      summary: `Most writes went to ${hostile.join(" and ")}.`,
      groups: groups.slice(0, hostile.length).map((group, index) => {
        const name = hostile[index] ?? "";
        return { ...group, name, prefix: name, writer: name, keys: group.keys.map((key) => ({ ...key, name })) };
      }),
    })),
  );
  await page.locator(".write-table").waitFor();
  expect(await names(page)).toEqual(expect.arrayContaining(hostile.map((name) => name.replace("\u202e", "\\u202e"))));
  expect(await page.locator(".writes").innerText()).not.toContain("\u202e");
  expect(await page.locator("img").count()).toBe(0);
  await expectUsable(page, "hostile-writes");
  await page.getByRole("link", { name: HOSTILE[1] ?? "", exact: true }).click();
  expect(new URL(page.url()).searchParams.get("prefix")).toBe(HOSTILE[1]);
  expect(errors()).toEqual([]);
  await page.context().close();
});
