// Pages that stay open while the cluster or the monitor changes, and the pages of a role for one cluster.
import { spawnSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Browser, Page } from "playwright-core";
import { afterAll, beforeAll, expect, test } from "vitest";
import { EtcdCluster, Monitor } from "../dev/cluster.mjs";
import { openMore, openTab, pageUrl, saveScreenshot, startBrowser } from "./browser";
import { expectUsable } from "./fake_pages";

const PASSWORD = "correct horse battery";
const PATIENT = { timeout: 25_000 };
let browser: Browser;
let shop: EtcdCluster;
let search: EtcdCluster;
let monitor: Monitor;
let url: string;

async function etcd(method: string, request: object): Promise<{ header: { revision: string } }> {
  const answer = await fetch(`${shop.members[0]?.client}/v3/kv/${method}`, {
    method: "POST",
    body: JSON.stringify(request),
  });
  expect(answer.ok, method).toBe(true);
  return answer.json();
}

const put = (key: string) => ({ key: btoa(key), value: btoa(`value of ${key}`) });

async function putKeys(prefix: string, count: number): Promise<void> {
  const keys = Array.from({ length: count }, (_, index) => ({ requestPut: put(`${prefix}${100 + index}`) }));
  await etcd("txn", { success: keys });
}

beforeAll(async () => {
  const hashed = spawnSync(Monitor.binary, ["user", "hash"], { input: `${PASSWORD}\n`, encoding: "utf8" });
  const password_hash = hashed.stdout.trim().split(/\s+/).at(-1);
  const users = [
    { name: "ann", password_hash, roles: ["shop-team"] },
    { name: "ben", password_hash, roles: ["admin"] },
  ];
  const roles = [{ name: "shop-team", clusters: ["shop"], actions: ["read", "alert"] }];
  [shop, search, browser] = await Promise.all([
    EtcdCluster.start("shop", 1),
    EtcdCluster.start("search", 1),
    startBrowser(),
  ]);
  await putKeys("/carts/", 120);
  await putKeys("/orders/", 20);
  monitor = await Monitor.start([search, shop], {
    api: { auth: { enabled: true, users, roles } },
    alerts: {
      rules: [
        { alert: "Always", expr: "etcd_server_has_leader == 1", labels: { severity: "warning" } },
        { name: "QuotaSteps", info: "off", warning: "off", for: "7m" },
      ],
      exec: { enabled: true, command: ["sh", "-c", "exit 65", "--token=s3cret"] },
    },
  });
  url = await pageUrl(monitor.url);
}, 90_000);

afterAll(async () => {
  await browser?.close();
  await monitor?.stop();
  await shop?.stop();
  await search?.stop();
});

async function logIn(name: string, path: string) {
  const tab = await openTab(browser, `${url}/auth/login?next=${encodeURIComponent(path)}`);
  await tab.page.getByLabel("Name").fill(name);
  await tab.page.getByLabel("Password").fill(PASSWORD);
  await tab.page.getByRole("button", { name: "Log in" }).click();
  await tab.page.locator(".live", { hasText: "Live" }).waitFor();
  return tab;
}

function reloadWith(changes: object): void {
  const file = join(monitor.folder, "config.yaml");
  writeFileSync(file, JSON.stringify({ ...JSON.parse(readFileSync(file, "utf8")), ...changes }));
  monitor.program?.child.kill("SIGHUP");
}

const addSilences = (page: Page, count: number) =>
  page.evaluate(async (all) => {
    for (let index = 0; index < all; index += 1) {
      const body = JSON.stringify({ matchers: ["cluster=shop", `subject=m${index}`], for: "1h", comment: "test" });
      const headers = { "Content-Type": "application/json" };
      const answer = await fetch("/api/v1/silences", { method: "POST", headers, body });
      if (!answer.ok) throw new Error(await answer.text());
    }
  }, count);

test("a role for one cluster is offered no page that it may not read", async () => {
  const { page, errors } = await logIn("ann", "/ui/c/shop");
  await addSilences(page, 1);
  const tabs = ["", "history", "rules", "channels", "silences"].map((tab) => `/alerts${tab && `?tab=${tab}`}`);
  const others = ["incidents", "metrics", "events", "maintenance", "keys", "benchmark", "backups", "repairs"];
  const paths = [
    "/ui/settings",
    ...["", ...others.map((name) => `/${name}`), ...tabs].map((path) => `/ui/c/shop${path}`),
  ];
  for (const path of paths) {
    await page.goto(url + path);
    await page.locator("main h1").first().waitFor({ state: "attached" });
    await expect.poll(() => page.locator("[aria-busy=true]").count(), PATIENT).toBe(0);
    expect(await page.locator("main").innerText(), path).not.toMatch(/could not be loaded|unavailable\./);
    expect(errors(), path).toEqual([]);
  }
  await page.getByRole("button", { name: "End silence" }).waitFor();
  expect(await page.getByText("Channels").count()).toBe(0);
  await page.getByRole("button", { name: "More" }).click();
  await page.getByRole("dialog").getByRole("link", { name: "Manual" }).waitFor();
  expect(await page.getByRole("link", { name: "Audit log" }).count()).toBe(0);
  await page.context().close();
}, 120_000);

test("Settings hides the arguments of a program, and follows a reload", async () => {
  const { page } = await logIn("ben", "/ui/settings");
  const text = page.locator("pre");
  expect(await text.innerText()).toContain("command:");
  expect(await text.innerText()).not.toContain("s3cret");
  reloadWith({ logging: { level: "warn" } });
  await expect.poll(() => text.innerText(), PATIENT).toContain("level: warn");
  await page.context().close();
});

test("Settings shows a refused reload until one succeeds", async () => {
  const { page } = await logIn("ben", "/ui/settings");
  const refusal = page.getByRole("link", { name: /refused a reload.*logging\.level/ });
  reloadWith({ logging: { level: "loud" } });
  await refusal.waitFor();
  reloadWith({ logging: { level: "warn" } });
  await refusal.waitFor({ state: "detached" });
  await page.context().close();
});

test("Events stays live after Show more", async () => {
  const { page } = await logIn("ben", "/ui/settings");
  await addSilences(page, 100);
  await page.goto(`${url}/ui/events?type=action,configuration_changed`);
  await page.getByRole("button", { name: "Show more" }).click();
  await page.getByRole("button", { name: "Show more" }).waitFor({ state: "detached" });
  await page.evaluate(() => scrollTo(0, 0));
  reloadWith({ monitoring: { health_check_interval: "6s", metrics_interval: "5s" } });
  const added = page.locator("tr", { hasText: "shop" }).filter({ hasText: "health_check_interval" });
  await expect.poll(() => added.count(), PATIENT).toBe(1);
  await page.context().close();
});

test("keys can be browsed across a compaction, and a value opens on the screen", async () => {
  const { page, errors } = await logIn("ben", "/ui/c/shop/keys?prefix=/carts/");
  await page.getByText(/Read \d+ s ago from infra1/).waitFor();
  await page.goto(`${page.url()}&list=`);
  const more = page.getByRole("button", { name: "Show more" });
  await more.waitFor();
  await etcd("compaction", { revision: (await etcd("put", put("/other"))).header.revision });
  await more.click();
  await more.waitFor({ state: "detached" });
  for (const width of [1440, 390]) {
    await page.setViewportSize({ width, height: 800 });
    await page.locator(".prefix-table tbody").last().scrollIntoViewIfNeeded();
    await page.getByRole("button", { name: "/carts/219" }).click();
    const box = await page.getByText("value of /carts/219").boundingBox();
    expect(box && box.y > 0 && box.y + box.height < 800, `${width} pixels`).toBe(true);
    await saveScreenshot(page, `key-value-${width}`);
    await page.getByRole("button", { name: "Close" }).click();
  }
  expect(errors()).toEqual([]);
  await page.context().close();
});

test("Keys shows that a few keys are gone, and leads to the command that finds their undo", async () => {
  const { page } = await logIn("ben", "/ui/c/shop/keys");
  await page.getByRole("button", { name: "Count now" }).click();
  await page.getByText(/Counted at .*, \d+ s ago/).waitFor();
  await etcd("deleterange", { key: btoa("/orders/"), range_end: btoa("/orders0") });
  await page.getByText("The cluster now has 20 fewer keys.").waitFor(PATIENT);
  await expectUsable(page, "fewer-keys");
  await page.getByRole("link", { name: "Find and undo a deletion" }).click();
  const command = await page.locator("#deletions .command code").innerText();
  await expectUsable(page, "deletions");
  const words = command.split(" ").slice(1);
  const found = spawnSync(Monitor.binary, [...words, `--snapshot-dir=${monitor.folder}`], { encoding: "utf8" });
  expect(found.stdout, found.stderr).toContain("undelete /orders/");
  await page.context().close();
});

test("Rules covers all clusters, and the chosen cluster stays chosen", async () => {
  const { page } = await logIn("ben", "/ui/alerts?tab=rules");
  const firing = page.locator("tbody", { has: page.getByText("Firing", { exact: true }) });
  await firing.getByText("Always in shop").waitFor();
  await firing.getByText("Always in search").waitFor();
  const quota = page.locator("tr", { hasText: "QuotaSteps" });
  expect(await quota.innerText()).toMatch(/^QuotaSteps\s+A database.*for: 7m/s);
  await page.getByLabel("Find a rule").fill("u");
  await expectUsable(page, "rules-of-all");

  await page.setViewportSize({ width: 1440, height: 900 });
  await page.getByRole("button", { name: "Choose a cluster" }).click();
  await page.getByRole("dialog").getByRole("link", { name: "shop" }).click();
  await page.waitForURL("**/ui/c/shop/alerts?tab=rules");
  await page.getByRole("link", { name: "Settings" }).click();
  await openMore(page, "Audit log");
  await page.getByRole("link", { name: "Events" }).click();
  await page.waitForURL("**/ui/c/shop/events");
  await page.context().close();
});

test("Channels shows undelivered messages after a restart, also on a phone", async () => {
  const undelivered = (page: Page) => page.locator("[data-label=Undelivered]").innerText().then(Number);
  const before = await logIn("ben", "/ui/alerts?tab=channels");
  await expect.poll(() => undelivered(before.page), PATIENT).toBeGreaterThanOrEqual(2);
  const count = await undelivered(before.page);
  await before.page.context().close();
  await monitor.program?.stop();
  await monitor.restart();
  const { page } = await logIn("ben", "/ui/alerts?tab=channels");
  await expectUsable(page, "channels");
  expect(await page.locator("[data-label=Undelivered]").isVisible()).toBe(true);
  expect(await undelivered(page)).toBeGreaterThanOrEqual(count);
  await page.context().close();
});
