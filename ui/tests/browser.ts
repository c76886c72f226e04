// A real browser for the tests. Each page fails its test if it logs an error or breaks the content security policy.
import { existsSync, mkdirSync, readFileSync } from "node:fs";
import { createRequire } from "node:module";
import type axe from "axe-core";
import { type Browser, type BrowserContextOptions, chromium, type Page } from "playwright-core";
import { expect } from "vitest";
import { serve } from "../dev/server.mjs";

const CHROMIUM = process.env.CHROMIUM ?? "/usr/bin/chromium";
const SCREENSHOTS = new URL("../screenshots/", import.meta.url);
const AXE = readFileSync(createRequire(import.meta.url).resolve("axe-core/axe.min.js"), "utf8");

export interface Tab {
  page: Page;
  /** What went wrong since the last call. */
  errors: () => string[];
}

/** With UI_FROM_SOURCES set, the tests need no new build of the monitor after a change of the dashboard. */
export async function pageUrl(monitor: string): Promise<string> {
  if (!process.env.UI_FROM_SOURCES) return monitor;
  const server = await serve(monitor);
  server.unref();
  return `http://127.0.0.1:${server.address().port}`;
}

/** `wrap` returns the program to start in the place of Chromium. */
export async function startBrowser(wrap = (chromium: string) => chromium): Promise<Browser> {
  if (!existsSync(CHROMIUM)) throw new Error(`${CHROMIUM} is missing: scripts/install-deps.sh --test installs it`);
  return chromium.launch({ executablePath: wrap(CHROMIUM), args: ["--no-sandbox"] });
}

export async function openTab(browser: Browser, url: string, options: BrowserContextOptions = {}): Promise<Tab> {
  const context = await browser.newContext({ viewport: { width: 1440, height: 900 }, locale: "en-GB", ...options });
  const page = await context.newPage();
  page.setDefaultTimeout(20_000);
  const found: string[] = [];
  page.on("pageerror", (error) => found.push(`exception: ${error.message}`));
  page.on("console", (message) => {
    if (message.type() === "error" || message.type() === "warning") found.push(message.text());
  });
  // The dev server bundles the sources first.
  await page.goto(url, { timeout: 60_000 });
  return { page, errors: () => found.splice(0) };
}

/** Faults that axe-core finds against WCAG 2.2 AA. */
export async function accessibilityFaults(page: Page): Promise<string[]> {
  // Not as a script element, which the content security policy forbids. To compile it takes longer than most checks.
  if (!(await page.evaluate(() => "axe" in window))) await page.evaluate(AXE);
  const tags = ["wcag2a", "wcag2aa", "wcag21a", "wcag21aa", "wcag22aa"];
  const result = await page.evaluate((values) => {
    const run = (window as unknown as { axe: typeof axe }).axe.run;
    // Without details of what passes.
    return run(document, { runOnly: { type: "tag", values }, resultTypes: ["violations"] });
  }, tags);
  return result.violations.flatMap((rule) =>
    rule.nodes.map((node) => `${rule.id}: ${node.target.join(" ")} ${node.failureSummary ?? ""}`),
  );
}

/** Pictures for people; with NO_SCREENSHOTS set, there are none. */
export async function saveScreenshot(page: Page, name: string): Promise<void> {
  if (process.env.NO_SCREENSHOTS) return;
  mkdirSync(SCREENSHOTS, { recursive: true });
  await page.screenshot({ path: new URL(`${name}.png`, SCREENSHOTS).pathname });
}

/** Opens one of the pages that have no room in the bar. */
export async function openMore(page: Page, name: string): Promise<void> {
  await page.getByRole("button", { name: "More" }).click();
  await page.getByRole("dialog").getByRole("link", { name }).click();
}

/** Nothing is wider than the window. */
export async function expectNoSidewaysScrolling(page: Page): Promise<void> {
  const [content, window] = await page.evaluate(() => [document.documentElement.scrollWidth, innerWidth]);
  expect(content).toBeLessThanOrEqual(window ?? 0);
}
