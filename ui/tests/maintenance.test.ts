// The page of a maintenance, on real members.
import { afterAll, beforeAll, expect, test } from "vitest";
import { startWorld, type World } from "./world";

let world: World;
beforeAll(async () => {
  world = await startWorld({});
}, 60_000);
afterAll(() => world?.stop());

test("a maintenance shows a silence and a stopped member, which is not restarted at its end", async () => {
  await world.api("silences", { matchers: ["cluster=prod-eu"], for: "1h" });
  const { page } = await world.open("/ui/c/prod-eu/maintenance");
  await page.getByRole("button", { name: /^Start maintenance/ }).waitFor();
  await world.api("maintenance", { cluster: "prod-eu", members: ["infra3"], for: "1h" });
  await page.getByRole("button", { name: "End now" }).waitFor();
  await world.cluster.kill(2);
  await page.getByRole("heading", { name: "infra3 is stopped" }).waitFor();
  await page.getByText("2 of 3 voters up").first().waitFor({ timeout: 3000 });
  await page.getByText("Matching alerts are muted").waitFor({ timeout: 3000 });
  await page.getByRole("button", { name: "End now" }).click();
  await page.getByRole("button", { name: "End maintenance" }).click();
  await page.getByRole("heading", { name: "infra3 was still down" }).waitFor();
  expect(await page.locator(".facts").innerText()).toContain("0 of 1 member");
  await page.context().close();
}, 120_000);
