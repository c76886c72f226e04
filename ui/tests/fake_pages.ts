// The dashboard from its sources in front of fake_api.mjs, for all tests of a file.
import type { Server } from "node:http";
import type { AddressInfo } from "node:net";
import type { Browser, Page } from "playwright-core";
import { afterAll, beforeAll, expect } from "vitest";
import { serve } from "../dev/server.mjs";
import { accessibilityFaults, expectNoSidewaysScrolling, openTab, saveScreenshot, startBrowser } from "./browser";
import { fleet, serveFake } from "./fake_api.mjs";

const addressOf = (server: Server) => `http://127.0.0.1:${(server.address() as AddressInfo).port}`;

/** The function that it returns opens a page, after `prepare` has changed the answers. */
export function fakePages() {
  let browser: Browser;
  let servers: Server[];
  let url: string;
  beforeAll(async () => {
    const api: Server = await serveFake(fleet(20, 0));
    const page: Server = await serve(addressOf(api));
    servers = [api, page];
    url = addressOf(page);
    browser = await startBrowser();
  });
  afterAll(async () => {
    await browser.close();
    for (const server of servers) {
      server.closeAllConnections();
      server.close();
    }
  });
  return async (path: string, prepare?: (page: Page) => Promise<unknown>) => {
    const tab = await openTab(browser, "about:blank");
    await prepare?.(tab.page);
    await tab.page.goto(url + path, { timeout: 60_000 });
    return tab;
  };
}

/** Replaces fields in the answers of a route. */
export const changeAnswers = <T>(page: Page, path: string, change: (answer: T) => Partial<T>) =>
  page.route(
    (url) => url.pathname === path,
    async (route) => {
      // The page may be closed meanwhile.
      const answer = await route
        .fetch()
        .then((response) => response.json())
        .catch(() => undefined);
      if (answer) await route.fulfill({ json: { ...answer, ...change(answer) } });
    },
  );

/** In the dark, and on the narrowest phone. */
export async function expectUsable(page: Page, name: string): Promise<void> {
  for (const [colorScheme, width] of [
    ["dark", 1440],
    ["light", 320],
  ] as const) {
    await page.emulateMedia({ colorScheme });
    await page.setViewportSize({ width, height: 900 });
    await saveScreenshot(page, `${name}-${width}`);
    await expectNoSidewaysScrolling(page);
    expect(await accessibilityFaults(page), colorScheme).toEqual([]);
  }
}
