// Keys, Rules, Benchmark and the silence of a problem, on real members.
import type { Page } from "playwright-core";
import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";
import type { Silence } from "../src/data/types";
import { scopeOf } from "../src/judge/silence";
import { expectUsable } from "./fake_pages";
import { startWorld, type World } from "./world";

const PATIENT = { timeout: 40_000 };
let world: World;

beforeAll(async () => {
  const rules = [
    { name: "etcdHighFsyncDurations", warning: "1250ms", critical: "3s", for: "150s" },
    { name: "QuorumAtRisk", for: "1s" },
    { alert: "Always", expr: "etcd_server_has_leader > 0", labels: { severity: "info" } },
  ];
  world = await startWorld({ alerts: { rules } });
}, 60_000);
afterAll(() => world?.stop());

async function open(path: string): Promise<Page> {
  const { page } = await world.open(`/ui/c/prod-eu/${path}`, { permissions: ["clipboard-read", "clipboard-write"] });
  onTestFinished(() => page.context().close());
  return page;
}

async function etcd(call: string, body: object): Promise<void> {
  const url = `${world.cluster.members[0]?.client}/v3/kv/${call}`;
  expect((await fetch(url, { method: "POST", body: JSON.stringify(body) })).status).toBe(200);
}
const put = (key: string, value = "value") => etcd("put", { key: btoa(key), value: btoa(value) });

test("Keys drills down to a value, and up again", async () => {
  await put("/shop/carts/1", "two apples");
  await put(`/shop/${"long".repeat(100)}`, "x".repeat(5000));
  const page = await open("keys?prefix=/shop/");
  await page.getByRole("link", { name: "carts/", exact: true }).waitFor();
  expect((await page.locator("h1").innerText()).length).toBeLessThan(100);
  expect(await page.locator("main table").count()).toBe(1);
  await page.getByRole("link", { name: "carts/", exact: true }).click();
  await page.getByRole("button", { name: "1", exact: true }).click();
  await page.getByRole("button", { name: "Copy value" }).click();
  expect(await page.evaluate(() => navigator.clipboard.readText())).toBe("two apples");
  await page.getByRole("button", { name: "Close" }).click();
  await page.getByRole("navigation", { name: "Levels" }).getByRole("link", { name: "/shop/" }).click();
  await page.getByRole("link", { name: "carts/", exact: true }).waitFor();
  await expectUsable(page, "keys-level");
});

test("a value is shown and copied as it is stored, also if the browser would round its numbers", async () => {
  const value = '{"id":12345678901234567891,"price":1.10}';
  await put("/exact/id", value);
  const page = await open("keys?prefix=/exact/");
  await page.getByRole("button", { name: "id", exact: true }).click();
  await page.getByRole("button", { name: "Copy value" }).click();
  expect(await page.evaluate(() => navigator.clipboard.readText())).toBe(value);
  expect(await page.locator("dialog pre").innerText()).toBe(value);
});

test("the keys of an open prefix leave the page when they are deleted", async () => {
  await put("/old/first");
  const page = await open("keys?prefix=/old/");
  await page.getByRole("heading", { name: "in 1 key" }).waitFor();
  await etcd("deleterange", { key: btoa("/old/first") });
  await page.getByRole("heading", { name: "No keys have this prefix." }).waitFor(PATIENT);
  expect(await page.locator("main").innerText()).not.toContain("first");
});

test("a prefix that is read again is not compared with an older number of keys", async () => {
  await put("/new/first");
  const page = await open("keys?prefix=/new/");
  await page.waitForResponse(/api\/v1\/kv\?/);
  await put("/new/second");
  await page.getByRole("button", { name: "Read again" }).click();
  await page.getByRole("heading", { name: "in 2 keys" }).waitFor();
  expect(await page.locator("main").innerText()).not.toContain("fewer key");
});

test("Rules has what fires and what is changed first, with exact values", async () => {
  const page = await open("alerts?tab=rules");
  const rows = () => page.locator(".rules tr:has(td)").allInnerTexts();
  await expect.poll(async () => (await rows()).slice(0, 3).join(), PATIENT).toMatch(/Always.*has_leader > 0/s);
  const changed = page.locator("tr", { hasText: "etcdHighFsyncDurations" });
  expect(await changed.innerText()).toMatch(/warning: 1250ms \(default 500ms\).*for: 150s \(default 10m\)/s);
  expect(await page.locator("tbody", { has: changed }).locator("th").first().innerText()).toBe("Changed or added 2");
  expect((await rows()).join()).not.toContain("--max-");
});

test("a runbook says that its rule is changed, and Back keeps the filter", async () => {
  const page = await open("alerts?tab=rules");
  await page.getByLabel("Find a rule").fill("HighFsync");
  await page.getByRole("link", { name: "etcdHighFsyncDurations" }).click();
  await page.getByText("warning: 1250ms").waitFor();
  await page.getByText("Defaults: severity").waitFor();
  await page.goBack();
  expect(await page.getByLabel("Find a rule").inputValue()).toBe("HighFsync");
});

test("the form of a silence takes a duration in words, and a distant end has its year", async () => {
  const page = await open("alerts");
  await page.getByRole("button", { name: "New silence" }).click();
  await page.getByLabel("Duration", { exact: true }).fill("30 minutes");
  await page.getByRole("button", { name: "Silence for 30 min" }).waitFor();
  await page.getByLabel("Duration", { exact: true }).fill("9999d");
  const year = new Date(Date.now() + 9999 * 86_400_000).getFullYear();
  expect(await page.locator("#silence-end").innerText()).toContain(`${year}`);
});

test("with a member down, the Benchmark page says so instead of offering a run", async () => {
  const page = await open("benchmark");
  await page.getByRole("button", { name: "Run a benchmark" }).click();
  await world.cluster.kill(2);
  await page.getByRole("dialog").getByText("A benchmark needs a healthy cluster").waitFor();
  expect(await page.getByRole("button", { name: "Start", exact: true }).isDisabled()).toBe(true);
  await page.getByRole("button", { name: "Cancel" }).click();
  await page.getByText(/A benchmark needs a healthy cluster.*infra3/).waitFor();
  expect(await page.getByRole("button", { name: "Run a benchmark" }).count()).toBe(0);
});

test("a member that is down gets one silence, which one press ends", async () => {
  const active = async () => (await world.api("silences")).silences.filter((each: Silence) => each.state === "active");
  const page = await open("alerts");
  await page.getByRole("button", { name: /^\d+ alerts?, \d+ more pending · / }).waitFor(PATIENT);
  await page.getByRole("button", { name: "Silence", exact: true }).first().click();
  const form = page.getByRole("form", { name: "Silence" });
  expect(await form.innerText()).not.toMatch(/rule=|subject=/);
  await form.getByLabel("Reason").fill("new disk");
  await form.getByLabel("Your name").fill("ann");
  await form.getByRole("button", { name: /^Silence for/ }).click();
  await form.waitFor({ state: "detached" });
  expect(await active()).toHaveLength(1);
  expect(scopeOf((await active())[0].matchers)).toMatchObject({
    rule: expect.arrayContaining(["QuorumAtRisk", "MemberUnreachable"]),
    subject: expect.arrayContaining(["infra3"]),
  });
  await page.getByText("Silenced by ann").waitFor();
  await page.getByRole("button", { name: "End silence" }).click();
  await expect.poll(active, PATIENT).toEqual([]);
  await page.goto(page.url().replace(/\/ui\/.*/, "/ui/audit?who=ann"));
  await page.getByRole("row", { name: /ann \(.*created a silence for .* on infra3 in prod-eu/ }).waitFor();
});
