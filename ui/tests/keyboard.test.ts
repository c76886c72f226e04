// Whole jobs with the keyboard alone.
import type { Server } from "node:http";
import type { AddressInfo } from "node:net";
import type { Browser, Page } from "playwright-core";
import { afterAll, beforeAll, expect, test } from "vitest";
import { serve } from "../dev/server.mjs";
import { accessibilityFaults, openTab, startBrowser } from "./browser";
import { fleet, serveFake } from "./fake_api.mjs";

let browser: Browser;
let servers: Server[];
let url: string;

const addressOf = (server: Server) => `http://127.0.0.1:${(server.address() as AddressInfo).port}`;

beforeAll(async () => {
  const api: Server = await serveFake(fleet(40));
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

/** Presses a key until the element with the focus has this text. */
async function pressUntil(page: Page, key: string, text: string): Promise<void> {
  const focused = () =>
    page.evaluate(() => {
      const element = document.activeElement;
      return (
        element?.getAttribute("aria-label") ?? element?.closest("label")?.textContent ?? element?.textContent ?? ""
      );
    });
  for (let time = 0; time < 60; time += 1) {
    await page.keyboard.press(key);
    if ((await focused()).trim().startsWith(text)) return;
  }
  throw new Error(`${key} does not reach "${text}"`);
}

test("acknowledge an alert", async () => {
  const { page, errors } = await openTab(browser, `${url}/ui/c/prod-eu`);
  await page.getByText("Not acknowledged.").waitFor();
  await page.keyboard.press("a");
  await page.getByRole("dialog").waitFor();
  await pressUntil(page, "Tab", "Your name");
  await page.keyboard.type("ben");
  await page.keyboard.press("Tab");
  await page.keyboard.type("new disk");
  expect(await accessibilityFaults(page)).toEqual([]);
  await page.keyboard.press("Enter");
  await page.getByText("ben is working on it: “new disk”").waitFor();
  expect(errors()).toEqual([]);
  await page.context().close();
});

test("find the slow member", async () => {
  const { page, errors } = await openTab(browser, `${url}/ui/`);
  await page.getByText("with warnings").waitFor();
  await page.keyboard.press("/");
  await page.keyboard.type("slow");
  await page.getByText("1 of 40 clusters matches").waitFor();
  await page.keyboard.press("Enter");
  await page.getByRole("heading", { name: "Writes are slow." }).waitFor();
  await page.getByText("Writes are slow, 17 min").waitFor();
  await pressUntil(page, "j", "infra2");
  await page.keyboard.press("Enter");
  await page.getByRole("heading", { name: "infra2 is the leader. The disk of infra2 of edge-012 is slow." }).waitFor();
  expect(errors()).toEqual([]);
  await page.context().close();
});

test("plan work on one member", async () => {
  const { page, errors } = await openTab(browser, `${url}/ui/c/edge-011`);
  await page.getByRole("heading", { name: "Healthy." }).waitFor();
  await page.keyboard.press("g");
  await page.keyboard.press("p");
  await page.getByText("Safe to start now.").waitFor();
  for (const name of ["infra1", "infra3", "infra4", "infra5"]) {
    await pressUntil(page, "Tab", name);
    await page.keyboard.press("Space");
  }
  await pressUntil(page, "Tab", "2 h");
  await page.keyboard.press("Enter");
  await pressUntil(page, "Tab", "Reason");
  await page.keyboard.type("new kernel");
  await page.keyboard.press("Tab");
  await page.keyboard.type("ann");
  expect(await accessibilityFaults(page)).toEqual([]);
  await page.keyboard.press("Enter");
  await page.getByRole("heading", { name: "Safe to restart infra1." }).waitFor();
  await page.getByText("Maintenance by ann since").waitFor();
  await pressUntil(page, "Tab", "End now");
  await page.keyboard.press("Enter");
  await pressUntil(page, "Tab", "End maintenance");
  await page.keyboard.press("Enter");
  await page.getByRole("heading", { name: "Maintenance has ended." }).waitFor();
  expect(errors()).toEqual([]);
  await page.context().close();
});
