// 200 clusters with 5 000 alerts: how soon a page has content, and how much it asks while nothing changes.
import type { Server } from "node:http";
import type { AddressInfo } from "node:net";
import type { Browser } from "playwright-core";
import { afterAll, beforeAll, expect, test } from "vitest";
import { serve } from "../dev/server.mjs";
import { openTab, startBrowser } from "./browser";
import { fleet, serveFake } from "./fake_api.mjs";

let browser: Browser;
let servers: Server[];
let url: string;

const addressOf = (server: Server) => `http://127.0.0.1:${(server.address() as AddressInfo).port}`;

beforeAll(async () => {
  const api: Server = await serveFake(fleet(200, 5000));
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

test("the first content needs less than 400 ms of the browser", async () => {
  const { page } = await openTab(browser, "about:blank");
  const session = await page.context().newCDPSession(page);
  // Other programs do not change the time that the thread of the page has run.
  await session.send("Performance.enable", { timeDomain: "threadTicks" });
  const busy = async () => {
    const { metrics } = await session.send("Performance.getMetrics");
    return metrics.find((metric) => metric.name === "TaskDuration")?.value ?? 0;
  };
  const times: number[] = [];
  for (let load = 0; load < 4; load += 1) {
    await page.goto("about:blank");
    const [before, start] = [await busy(), Date.now()];
    await page.goto(`${url}/ui/`, { waitUntil: "commit" });
    await page.getByText("Quorum is lost.").waitFor();
    times.push(1000 * ((await busy()) - before));
    console.log(`${times.at(-1)?.toFixed()} ms of ${Date.now() - start} ms`);
    await page.getByText("168 healthy").waitFor();
  }
  expect(Math.min(...times)).toBeLessThan(400);
  await page.context().close();
});

const PAGES = ["/ui/", "/ui/c/prod-eu", "/ui/c/prod-eu/metrics", "/ui/c/prod-eu/members/infra1"];

test("a page sends at most one request a second while nothing changes", async () => {
  const requests = new Map<string, number>();
  const open = async (path: string) => {
    const { page } = await openTab(browser, url + path);
    // Without the first answers.
    await page.waitForTimeout(15_000);
    page.on("request", () => requests.set(path, (requests.get(path) ?? 0) + 1));
    // A multiple of every interval, so the count does not depend on when it begins.
    await page.waitForTimeout(60_000);
    await page.context().close();
  };
  await Promise.all(PAGES.map(open));
  console.log(requests);
  for (const path of PAGES) expect(requests.get(path), path).toBeLessThanOrEqual(60);
}, 150_000);
