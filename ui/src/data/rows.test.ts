import { afterEach, expect, test, vi } from "vitest";
import { sendForRows } from "./rows";

afterEach(() => {
  vi.unstubAllGlobals();
});

/** An API with 2500 rows that fails from `failsAt` on. Returns the parameters of its requests. */
function serveRows(failsAt = Number.POSITIVE_INFINITY): URLSearchParams[] {
  const requests: URLSearchParams[] = [];
  vi.stubGlobal("fetch", async (address: string) => {
    const parameters = new URL(address, "http://monitor").searchParams;
    requests.push(parameters);
    const from = Number(parameters.get("cursor"));
    const to = Math.min(2500, from + Number(parameters.get("limit")));
    const keys = Array.from({ length: to - from }, (_, index) => from + index);
    return Response.json({ keys, next_cursor: to < 2500 ? `${to}` : null }, { status: from < failsAt ? 200 : 503 });
  });
  return requests;
}

test.each([
  [100, ["100"], "100"],
  [1100, ["1000", "100"], "1100"],
  [4000, ["1000", "1000", "1000"], null],
])("%d rows take pages of %j", async (limit, limits, next) => {
  const requests = serveRows();
  const page = await (await sendForRows(`/kv?prefix=a%3Fb&limit=${limit}`, "keys")).json();
  expect(page).toEqual({ keys: [...Array(Math.min(limit, 2500)).keys()], next_cursor: next });
  expect(requests.map((each) => each.get("limit"))).toEqual(limits);
  expect(requests.at(-1)?.get("prefix")).toBe("a?b");
});

test("a list fails if one of its pages does", async () => {
  serveRows(1000);
  expect((await sendForRows("/kv?limit=1100", "keys")).status).toBe(503);
});
