// The choice of a cluster, and the page that is shown, outlast each other.
import { expect, test } from "vitest";
import { fakePages } from "./fake_pages";

const open = fakePages();

test("Rules stays open when all clusters are chosen", async () => {
  const { page } = await open("/ui/c/prod-eu/alerts?tab=rules");
  await page.getByRole("button", { name: "Choose a cluster" }).click();
  await page.getByRole("dialog").getByRole("link", { name: "All clusters" }).click();
  await page.waitForURL("**/ui/alerts?tab=rules");
  await page.context().close();
});

test("Back to Settings keeps the chosen cluster", async () => {
  const { page } = await open("/ui/c/prod-eu/events");
  await page.getByRole("link", { name: "Settings" }).click();
  await page.locator(".bar .all").click();
  await page.waitForURL("**/ui/");
  await page.goBack();
  await page.getByRole("heading", { name: "Settings" }).waitFor();
  expect(await page.getByRole("link", { name: "Events" }).getAttribute("href")).toBe("/ui/c/prod-eu/events");
  await page.context().close();
});
