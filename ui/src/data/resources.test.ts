import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { LATE, Resources } from "./resources";

const PATH = "/api/v1/clusters";
const VITAL = { every: 2000, vital: true } as const;
let requests: string[];
let answer: () => Response | Promise<Response>;
let resources: Resources;

const json = (body: unknown, status = 200, headers = {}) => new Response(JSON.stringify(body), { status, headers });

beforeEach(() => {
  vi.useFakeTimers();
  requests = [];
  answer = () => json({ count: requests.length });
  vi.stubGlobal("fetch", async (path: string, init: RequestInit) => {
    requests.push(`${path} ${new Headers(init.headers).get("if-none-match") ?? ""}`.trim());
    return answer();
  });
  resources = new Resources(() => Date.now());
});

afterEach(() => {
  vi.useRealTimers();
  vi.unstubAllGlobals();
});

const wait = (ms: number) => vi.advanceTimersByTimeAsync(ms);

test("a page is requested again while it is shown, and not afterwards", async () => {
  const end = resources.subscribe(PATH, VITAL, () => {});
  await wait(4100);
  expect(requests).toHaveLength(3);
  end();
  await wait(60_000);
  expect(requests).toHaveLength(3);
});

test("a page that is shown again is requested at once", async () => {
  resources.subscribe(PATH, VITAL, () => {})();
  await wait(10);
  resources.subscribe(PATH, VITAL, () => {});
  await wait(10);
  const before = requests.length;
  expect(before).toBeGreaterThan(0);
  await wait(20_000);
  expect(requests.length).toBeGreaterThan(before + 5);
});

test("an unchanged page is not drawn again", async () => {
  answer = () => (requests.length === 1 ? json({ a: 1 }, 200, { etag: '"x"' }) : new Response(null, { status: 304 }));
  const listener = vi.fn();
  resources.subscribe(PATH, VITAL, listener);
  await wait(4100);
  expect(requests).toEqual([PATH, `${PATH} "x"`, `${PATH} "x"`]);
  expect(listener).toHaveBeenCalledTimes(1);
  expect(resources.get(PATH).data).toEqual({ a: 1 });
});

test("without answers the data gets old, and requests become rare", async () => {
  resources.subscribe(PATH, VITAL, () => {});
  await wait(100);
  answer = () => Promise.reject(new TypeError("no connection"));
  await wait(42_000);
  expect(resources.freshness().age).toBeGreaterThan(40_000);
  expect(requests.length).toBeLessThan(9);
  expect(resources.get(PATH).data).toEqual({ count: 1 });
  answer = () => json({ count: "new" });
  resources.refresh();
  await wait(10);
  expect(resources.freshness().waiting).toBeLessThan(1000);
});

test("an answer that takes long keeps the page out of date", async () => {
  resources.subscribe(PATH, VITAL, () => {});
  await wait(100);
  answer = () => new Promise((resolve) => setTimeout(() => resolve(json({ count: "late" })), 7000));
  await wait(8000);
  for (let second = 0; second < 20; second += 1) {
    await wait(1000);
    expect(resources.freshness()).toMatchObject({ fault: second < 2 ? expect.any(String) : "late" });
    expect(resources.freshness().waiting).toBeGreaterThan(LATE);
  }
  expect(resources.get(PATH).data).toEqual({ count: "late" });
});

test("answers that take 3 s are no fault", async () => {
  answer = () => new Promise((resolve) => setTimeout(() => resolve(json({})), 3000));
  resources.subscribe(PATH, VITAL, () => {});
  for (let second = 0; second < 30; second += 1) {
    await wait(1000);
    expect(resources.freshness().waiting).toBeLessThan(LATE);
  }
});

test("other pages leave the connections of a slow server to the vital ones", async () => {
  let open = 0;
  let most = 0;
  answer = async () => {
    open += 1;
    most = Math.max(most, open);
    await new Promise((resolve) => setTimeout(resolve, 2000));
    open -= 1;
    return json({});
  };
  resources.subscribe(PATH, VITAL, () => {});
  await wait(3000);
  most = 0;
  for (let chart = 0; chart < 10; chart += 1) resources.subscribe(`/history?${chart}`, {}, () => {});
  await wait(60_000);
  expect(most).toBe(2);
  expect(requests.filter((path) => path.startsWith("/history"))).toHaveLength(10);
});

test("a page that was in the background shows soon that the server is gone", async () => {
  resources.subscribe(PATH, VITAL, () => {});
  await wait(100);
  resources.setHidden(true);
  answer = () => Promise.reject(new TypeError("no connection"));
  await wait(3_600_000);
  resources.setHidden(false);
  expect(resources.freshness().waiting).toBeLessThan(LATE);
  await wait(1500);
  expect(resources.freshness().waiting).toBeGreaterThan(LATE);
});

test.each([429, 503])("the data stays on the screen after a status of %i", async (status) => {
  resources.subscribe(PATH, VITAL, () => {});
  await wait(100);
  answer = () => json({ detail: "too many requests" }, status);
  await wait(3000);
  expect(resources.get(PATH)).toMatchObject({ data: { count: 1 }, problem: { status } });
  answer = () => json({ count: "new" });
  await wait(10_000);
  expect(resources.get(PATH)).toEqual({ data: { count: "new" }, problem: undefined });
});

test("a page that cannot be read says so, and one lost answer of many does not matter", async () => {
  const page = { every: 10_000 };
  const known = `${PATH}?known`;
  resources.subscribe(known, page, () => {});
  await wait(100);
  answer = () => Promise.reject(new TypeError("no connection"));
  resources.subscribe(PATH, page, () => {});
  resources.refresh(known);
  await wait(500);
  const problem = { message: "etcd-monitor did not respond" };
  expect(resources.get(PATH)).toMatchObject({ data: undefined, problem });
  expect(resources.get(known).problem).toBeUndefined();
  expect(resources.problem()).toBeUndefined();
  await wait(2000);
  expect(resources.get(known)).toMatchObject({ data: { count: 1 }, problem });
  expect(resources.problem()).toMatchObject(problem);
});

test("an error of the server is not a good answer", async () => {
  resources.subscribe(PATH, VITAL, () => {});
  await wait(100);
  answer = () => json({ detail: "the database is locked" }, 503);
  await wait(9000);
  expect(resources.freshness()).toMatchObject({ reason: "the database is locked" });
  expect(resources.freshness().waiting).toBeGreaterThan(LATE);
});

test("a change on the server is fetched soon, also while a request is on its way", async () => {
  resources.subscribe(PATH, { every: 60_000, topics: ["alert"] }, () => {});
  await wait(100);
  resources.touch("event", "prod-eu");
  await wait(1000);
  expect(requests).toHaveLength(1);
  resources.touch("alert", "prod-eu");
  await wait(1);
  expect(requests).toHaveLength(2);
});

test.each([
  [800, 850],
  [9000, 2100],
])("pages that belong together change at once, if one takes %i ms, after %i ms", async (slow, shown) => {
  const paths = ["/status", "/alerts"];
  const versions = () => paths.map((path) => resources.get(path).data);
  answer = () => json(1);
  for (const path of paths) resources.subscribe(path, { topics: ["status"], together: true }, () => {});
  await wait(1000);
  answer = () =>
    requests.at(-1) === "/status" ? json(2) : new Promise((resolve) => setTimeout(() => resolve(json(2)), slow));
  resources.touch(null, null);
  await wait(700);
  expect(versions()).toEqual([1, 1]);
  await wait(shown - 700);
  expect(versions()).toEqual([2, slow < shown ? 2 : 1]);
});

test("a change of one cluster fetches no page of another one", async () => {
  const paths = ["/api/v1/clusters", "/api/v1/alerts?cluster=prod-eu", "/api/v1/alerts?cluster=ledger"];
  for (const path of paths) resources.subscribe(path, { every: 60_000, topics: ["alert"] }, () => {});
  await wait(1000);
  requests.length = 0;
  resources.touch("alert", "ledger");
  await wait(1000);
  expect(requests).toHaveLength(2);
});

test("pages that are closed are forgotten", async () => {
  for (let index = 0; index < 50; index += 1) resources.subscribe(`${PATH}?${index}`, VITAL, () => {})();
  await wait(30_000);
  expect(resources.size).toBe(0);
});

test("a part from the event stream is shown without a request, and an older answer does not stay", async () => {
  const listener = vi.fn();
  resources.subscribe(PATH, VITAL, listener);
  await wait(100);
  resources.update<{ count: number }>(PATH, (data) => ({ count: data.count + 10 }));
  expect(resources.get(PATH).data).toEqual({ count: 11 });
  expect(listener).toHaveBeenCalledTimes(2);
  expect(requests).toHaveLength(1);
  answer = () => new Promise((resolve) => setTimeout(() => resolve(json({ count: requests.length })), 100));
  await wait(1950);
  expect(requests).toHaveLength(2);
  resources.update<{ count: number }>(PATH, () => ({ count: 20 }));
  await wait(500);
  expect(requests).toHaveLength(3);
});

test("when the monitor is back, no page waits for its backoff", async () => {
  answer = () => Promise.reject(new TypeError("no connection"));
  resources.subscribe("/api/v1/events", { every: 30_000 }, () => {});
  await wait(20_000);
  resources.subscribe(PATH, VITAL, () => {});
  await wait(500);
  expect(resources.problem()).toBeDefined();
  answer = () => json({});
  await wait(600);
  expect(resources.problem()).toBeUndefined();
});
