// The Keys page while its count is outdated, refused or in progress.
import { expect, test } from "vitest";
import type { PrefixHistory } from "../src/data/types";
import { changeAnswers, expectUsable, fakePages } from "./fake_pages";

const open = fakePages();
const PATH = "/api/v1/kv/prefixes/history";
const OUTDATED = { outdated: "the database has grown from 1.2 MB to 64 MB" };

test("an outdated count is not stated as the present, and a new one replaces it", async () => {
  let state: Partial<PrefixHistory> = OUTDATED;
  let refusal: string | null = "the keys cannot be counted now: the cluster has no leader";
  const { page } = await open("/ui/c/prod-eu/keys", async (page) => {
    await changeAnswers(page, PATH, () => state);
    await page.route("**/kv/prefixes/count?cluster=prod-eu", (route) => {
      if (refusal) return route.fulfill({ status: 409, json: { detail: refusal } });
      state = { ...OUTDATED, next_at: null, progress: { begun_at: "", keys: 420, expected_keys: 1000 } };
      return route.fulfill({ status: 202, json: {} });
    });
  });
  await page.getByRole("heading", { name: "is outdated. The database has grown from 1.2 MB to 64 MB." }).waitFor();
  await page.getByText("Outdated: counted at").waitFor();
  expect(await page.getByText("holds").count()).toBe(0);

  const button = page.getByRole("button", { name: "Count now" });
  await button.click();
  await page.getByRole("alert").getByText("The keys cannot be counted now: the cluster has no leader.").waitFor();
  await expectUsable(page, "outdated-count");

  refusal = null;
  await button.click();
  await page.getByText("Counting keys: 420 of 1000.").waitFor();
  expect(await page.getByRole("alert").count()).toBe(0);
  expect(await button.isDisabled()).toBe(true);
  state = {};
  // Sooner than the usual refresh.
  await page.getByRole("heading", { name: "/registry/events/ holds 49 %" }).waitFor({ timeout: 10_000 });
  await page.context().close();
});

test("without the permission `operate`, the page says why there is no button", async () => {
  const { page } = await open("/ui/c/prod-eu/keys", async (page) => {
    await changeAnswers(page, PATH, () => OUTDATED);
    await changeAnswers(page, "/auth/me", () => ({ authentication: true, may: ["read", "keys"] }));
  });
  await page.getByText("Your roles do not include the permission “operate”.").waitFor();
  expect(await page.getByRole("button", { name: "Count now" }).count()).toBe(0);
  await page.context().close();
});
