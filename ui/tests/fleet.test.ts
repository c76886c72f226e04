// The page of a standby, also while it takes over.
import { type ChildProcess, spawn } from "node:child_process";
import { createInterface } from "node:readline";
import type { Browser } from "playwright-core";
import { afterAll, beforeAll, expect, test } from "vitest";
import {
  accessibilityFaults,
  expectNoSidewaysScrolling,
  openTab,
  pageUrl,
  saveScreenshot,
  startBrowser,
} from "./browser";

const PAIR = new URL("../../tests/e2e/fleet_pair.py", import.meta.url).pathname;

let pair: ChildProcess;
let browser: Browser;
let standby: string;

beforeAll(async () => {
  pair = spawn("/usr/bin/python3", ["-B", PAIR, process.env.ETCD_MONITOR ?? ""], {
    stdio: ["pipe", "pipe", "inherit"],
  });
  if (!pair.stdout) throw new Error("no output");
  for await (const line of createInterface(pair.stdout)) {
    standby = await pageUrl(JSON.parse(line).b);
    break;
  }
  browser = await startBrowser();
}, 90_000);

afterAll(async () => {
  await browser?.close();
  pair?.stdin?.end();
  await new Promise((resolve) => pair.once("exit", resolve));
}, 60_000);

test("the settings of a standby list both monitors", async () => {
  for (const [name, options] of Object.entries({
    desktop: {},
    dark: { colorScheme: "dark" as const },
    phone: { viewport: { width: 360, height: 740 } },
  })) {
    const { page, errors } = await openTab(browser, `${standby}/ui/settings`, options);
    const monitors = page.locator("table.monitors tbody tr");
    // The page asks for the monitors every 20 s, and the first answer may come before the standby has registered.
    await expect.poll(() => monitors.count(), { timeout: 45_000 }).toBe(2);
    expect(await monitors.nth(0).innerText()).toContain("active");
    expect(await monitors.nth(1).innerText()).toContain("this one");
    expect(await monitors.nth(1).innerText()).toContain("ready to take over");
    await expectNoSidewaysScrolling(page);
    expect(await accessibilityFaults(page)).toEqual([]);
    await saveScreenshot(page, `fleet-${name}`);
    expect(errors()).toEqual([]);
    await page.close();
  }
});

test("an open page continues by itself when the standby takes over", async () => {
  const { page } = await openTab(browser, `${standby}/ui/c/prod`);
  const headline = page.locator("h1");
  await expect.poll(() => headline.innerText(), { timeout: 20_000 }).toContain("Healthy.");
  pair.stdin?.write("kill\n");
  await page.waitForTimeout(3000);
  await expect.poll(() => headline.innerText(), { timeout: 40_000 }).toContain("Healthy.");
  pair.stdin?.write("key\n");
  await expect.poll(() => page.locator("main").innerText(), { timeout: 30_000 }).toContain("Key1");
  await saveScreenshot(page, "fleet-taken-over");
}, 120_000);
