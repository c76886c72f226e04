// On real members: every page agrees with the Overview, says what is true now, and leads somewhere.
import { execFileSync } from "node:child_process";
import { appendFileSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Locator, Page } from "playwright-core";
import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";
import { Monitor } from "../dev/cluster.mjs";
import { expectUsable } from "./fake_pages";
import { restartUnder } from "./logins";
import { startWorld, type World } from "./world";

const BENCHMARKS = "performance/benchmark";
const PATIENT = { timeout: 40_000 };
const HOUR = 3_600_000;
const folder = mkdtempSync(join(tmpdir(), "etcd-monitor-agreement-"));
let world: World;

beforeAll(async () => {
  world = await startWorld({
    monitoring: { health_check_interval: "5s", metrics_interval: "1s" },
    backup: { directory: join(folder, "backups"), verify: { enabled: false } },
  });
}, 60_000);

afterAll(async () => {
  await world?.stop();
  rmSync(folder, { recursive: true, force: true });
});

async function open(path: string): Promise<Page> {
  const { page } = await world.open(`/ui/${path}`);
  onTestFinished(() => page.context().close());
  return page;
}

/** Through etcd's own gateway. */
async function etcd(call: string, body: object) {
  const url = `${world.cluster.members[0]?.client}/v3/kv/${call}`;
  const answer = await fetch(url, { method: "POST", body: JSON.stringify(body) });
  expect(answer.status).toBe(200);
  return answer.json();
}

const below = (prefix: string) => ({ key: btoa(prefix), range_end: btoa(`${prefix.slice(0, -1)}0`) });
const keysBelow = async (prefix: string) =>
  Number((await etcd("range", { ...below(prefix), count_only: true })).count ?? 0);

async function put(prefix: string, keys: number, bytes = 10): Promise<void> {
  const value = btoa("x".repeat(bytes));
  for (let number = 0; number < keys; number += 1) await etcd("put", { key: btoa(`${prefix}${number}`), value });
}

/** Until the monitor has scraped the present number of keys twice. */
async function settle(): Promise<void> {
  const current = () => world.api("metrics/current");
  await expect.poll(async () => (await current()).totals.keys, PATIENT).toBe(await keysBelow("/"));
  const { scrapes } = (await current()).members[0];
  await expect.poll(async () => (await current()).members[0].scrapes, PATIENT).toBeGreaterThan(scrapes + 1);
}

async function restart(): Promise<void> {
  await world.monitor.program?.stop();
  await world.monitor.restart();
}

/** A backup delays the count. */
async function countKeys(): Promise<void> {
  await expect.poll(() => world.api("kv/prefixes/count", {}), PATIENT).toBeDefined();
  await expect.poll(async () => (await world.api("kv/prefixes/history")).keys, PATIENT).toBe(await keysBelow("/"));
}

async function type(command: Locator, more = ""): Promise<string> {
  const line = (await command.innerText()).replace(/(^|&& )etcd-monitor /, `$1${Monitor.binary} `);
  const env = { ...process.env, HOME: folder };
  return execFileSync("bash", ["-c", `${line} ${more}`], { cwd: folder, env, encoding: "utf8", stdio: "pipe" });
}

test("a deletion offers its own undo, and then says that the keys are back", async () => {
  for (const name of ["carts", "offers", "orders", "users"]) await put(`/shop/${name}/`, 30);
  // Keys that the monitor has just seen arrive may be those of a queue.
  await restart();
  await settle();
  await etcd("deleterange", below("/shop/"));
  const page = await open("c/prod-eu/backups");
  const entry = page.locator("#deletions > div", { hasText: "120 of 120 keys were deleted" });
  await entry.getByText("To undo the deletion").waitFor(PATIENT);
  await expectUsable(page, "deletion-undo");
  expect(await entry.locator(".sign.ok").count(), "green before the undo").toBe(0);
  await type(entry.locator(".command code"), "--yes");
  expect(await keysBelow("/shop/")).toBe(120);
  await entry.getByText("Restored:").waitFor(PATIENT);
  expect(await entry.locator(".command").count()).toBe(0);
  await expectUsable(page, "deletion-restored");
}, 120_000);

test("both restore commands work, one after the other", async () => {
  const page = await open("c/prod-eu/backups?restore");
  const commands = page.getByRole("region", { name: "Restore" }).locator(".command code");
  await page.getByRole("button", { name: "Latest" }).click({ timeout: 90_000 });
  // The members share a host, for which there are no scripts.
  for (const command of [commands.first(), commands.last()]) {
    expect(await command.innerText()).not.toContain("--scripts");
    expect(await type(command)).toContain("snapshot restore");
  }
}, 180_000);

test("the form for a point in time keeps its input while the monitor restarts", async () => {
  const page = await open("c/prod-eu/backups?restore");
  await page.getByLabel("Key or prefix").fill("/shop/", { timeout: 90_000 });
  await restartUnder(page, world.monitor);
  await page.waitForResponse(/v1\/backups/);
  expect(await page.getByLabel("Key or prefix").inputValue()).toBe("/shop/");
}, 180_000);

test("a prefix that had most of the data leaves the headline when its few keys are deleted", async () => {
  await put("/blobs/", 8, 500_000);
  await settle();
  await countKeys();
  const page = await open("c/prod-eu/keys");
  const claim = page.getByRole("heading", { name: "/blobs/ holds" });
  await claim.waitFor(PATIENT);
  await etcd("deleterange", below("/blobs/"));
  await claim.waitFor({ state: "detached", ...PATIENT });
}, 120_000);

test("a key that is not UTF-8 opens, and a row that is a remainder says so", async () => {
  await etcd("put", { key: btoa("/shop/odd\xff&"), value: btoa("not a text key") });
  await put("/shop/carts/", 2);
  await countKeys();
  const page = await open("c/prod-eu/keys");
  await page.getByRole("row", { name: "/shop/ other keys" }).waitFor(PATIENT);
  await expectUsable(page, "remainder");
  await page.getByLabel("Prefix or key").fill("/shop/odd");
  await page.getByRole("button", { name: "Browse" }).click();
  await page.getByRole("button", { name: "base64:" }).click();
  await page.getByText("not a text key").waitFor();
});

test("Rules forgives a space, and has its thresholds on a phone", async () => {
  const page = await open("c/prod-eu/alerts?tab=rules");
  await page.getByLabel("Find a rule").fill("nothing");
  await page.getByText("No rule matches “nothing”.").waitFor();
  await page.getByLabel("Find a rule").fill("slow ");
  await expectUsable(page, "rules");
  expect(await page.locator(".rules td:nth-child(2):not(:empty)").first().isVisible()).toBe(true);
});

test("a silence that was ended before its start is cancelled, and listed last", async () => {
  const silence = (comment: string, cluster: string, start: number) =>
    world.api("silences", {
      ...{ comment, matchers: [`cluster=${cluster}`, "rule=FdHigh"] },
      ...{ starts_at: new Date(Date.now() + start).toISOString(), for: "1h" },
    });
  await silence("tomorrow", "prod-eu", 24 * HOUR);
  await silence("next week", "prod-eu", 7 * 24 * HOUR);
  await silence("elsewhere", "test", 0);
  const page = await open("c/prod-eu/alerts?tab=silences");
  await page.getByRole("row", { name: "tomorrow" }).getByRole("button", { name: "End silence" }).click();
  await expect
    .poll(() => page.locator(".silences tbody tr").allInnerTexts(), PATIENT)
    .toEqual([
      expect.stringMatching(/^scheduled.*next week\s+End silence/s),
      expect.stringMatching(/^cancelled.*tomorrow\s*$/s),
    ]);
  await expectUsable(page, "silence-cancelled");
});

test("an overlap is shown before a maintenance is started, and a cancelled one has no end", async () => {
  const start = new Date(Date.now() + 0.75 * HOUR).toISOString();
  await world.api("maintenance", {
    starts_at: start,
    for: "1h",
    by: "ann",
    reason: "replace the disks of all members",
  });
  const page = await open("c/prod-eu/maintenance");
  await page.getByText("This overlaps another maintenance.").waitFor();
  expect(await page.getByRole("button", { name: "Start maintenance" }).isDisabled()).toBe(true);
  await expectUsable(page, "overlap");
  await page.getByRole("link", { name: "the one by ann" }).click();
  await page.getByRole("button", { name: "Cancel the maintenance" }).click();
  await page.getByRole("dialog").getByRole("button", { name: "Cancel the maintenance" }).click();
  await page.getByRole("heading", { name: "Maintenance was cancelled." }).waitFor();
  await page.goBack();
  await page.getByRole("cell", { name: "Cancelled", exact: true }).waitFor();
  const reason = await page.getByRole("cell", { name: "replace the disks" }).boundingBox();
  expect(reason && reason.x + reason.width).toBeLessThanOrEqual(320);
});

test("the form of “Run again” stays open when a run ends", async () => {
  await world.api(BENCHMARKS, { type: "write", duration: "1s", rate: 10, key_space: 20 });
  const page = await open("c/prod-eu/benchmark");
  await page.getByRole("button", { name: "Run again" }).click(PATIENT);
  await page.getByLabel("Duration").fill("0s");
  const { id } = await world.api(BENCHMARKS, { type: "write", duration: "5m", rate: 10, key_space: 20 });
  // After 15 s, the answers that the page has cached for 10 s are gone.
  await page.getByText(/Measuring, ([5-9]|1\d) % done/).waitFor(PATIENT);
  await fetch(`${world.monitor.url}/api/v1/${BENCHMARKS}/${id}`, { method: "DELETE" });
  await page.getByText("The benchmark was cancelled.").waitFor(PATIENT);
  // The second answer comes after the page has drawn the first.
  await page.waitForResponse(`**/${BENCHMARKS}`);
  await page.waitForResponse(`**/${BENCHMARKS}`);
  expect(await page.getByLabel("Duration").inputValue()).toBe("0s");
  await page.getByRole("button", { name: "Start", exact: true }).click();
  await page.getByText("The duration must be longer than 0 s.").waitFor();
}, 120_000);

test("a benchmark that the monitor's shutdown interrupts leaves no keys, and keeps its link", async () => {
  const { id } = await world.api(BENCHMARKS, { type: "write", duration: "60s", rate: 100, key_space: 1000 });
  await expect.poll(() => keysBelow("/etcd-monitor/"), PATIENT).toBeGreaterThan(250);
  await restart();
  await expect.poll(() => keysBelow("/etcd-monitor/"), PATIENT).toBe(0);
  expect(await world.api(`${BENCHMARKS}/${id}`)).toMatchObject({ state: "cancelled" });
  const page = await open(`c/prod-eu/benchmark/${id}`);
  await page.getByRole("heading", { name: "The benchmark was cancelled." }).waitFor();
  expect((await world.api(BENCHMARKS, { type: "write", ops: 5 })).id).not.toBe(id);
}, 120_000);

test("a refused reload shows in Settings, and its incident requests no cluster", async () => {
  const page = await open("settings");
  await page.getByText("healthy", { exact: true }).waitFor();
  const file = join(world.monitor.folder, "config.yaml");
  const good = readFileSync(file);
  appendFileSync(file, "\n]");
  world.monitor.program?.child.kill("SIGHUP");
  onTestFinished(() => {
    writeFileSync(file, good);
    world.monitor.program?.child.kill("SIGHUP");
  });
  await page.getByRole("link", { name: "refused a reload" }).waitFor();
  expect(await page.getByText("healthy", { exact: true }).count()).toBe(0);

  const missing: string[] = [];
  page.on("response", (response) => response.status() === 404 && missing.push(response.url()));
  await page.goto(new URL("/ui/incidents", page.url()).href);
  await page.getByRole("link", { name: "refused its new configuration" }).click();
  await page.getByRole("link", { name: "Open the runbook" }).click();
  await page.getByRole("heading", { name: "ReloadRefused" }).waitFor();
  await page.goto(new URL("/docs/runbooks/ChannelBroken.md?cluster=etcd-monitor", page.url()).href);
  await page.getByRole("heading", { name: "ChannelBroken" }).waitFor();
  expect(await page.getByText("does not exist").count()).toBe(0);
  expect(missing).toEqual([]);
}, 120_000);

test("the audit log names the channel of a test, and finds a part of a name", async () => {
  await world.api("alerts/test", { channel: "webhook" });
  const page = await open("audit?who=Operator");
  await page.getByRole("row", { name: "sent a test message to webhook succeeded" }).waitFor();
  await page.getByLabel("User").fill("anonymous");
  await page.keyboard.press("Enter");
  await page.getByText("No matching entries").waitFor();
});

test.each([
  ["restore cluster from backup", "#the-cluster-is-lost"],
  ["forgot password", "#i-forgot-my-password"],
])("the manual's search for %j", async (words, found) => {
  const page = await open(`../docs/guide/README.md?q=${words}`);
  expect(await page.locator(".results a").first().getAttribute("href")).toContain(found);
});

test("after a lost quorum, Maintenance has the Overview's step, and Keys blames etcd", async () => {
  await world.api("maintenance", { members: ["infra1"], for: "30m" });
  const later = await world.api("maintenance", { starts_at: new Date(Date.now() + 5 * HOUR).toISOString(), for: "1h" });
  const [overview, maintenance] = [await open("c/prod-eu"), await open("c/prod-eu/maintenance")];
  const stepOn = (page: Page) => page.locator(".next > div > p").first().innerText();
  await world.cluster.kill(0);
  for (const page of [overview, maintenance])
    await expect.poll(() => stepOn(page), PATIENT).toContain("as soon as your work");
  await world.cluster.kill(1);
  await expect.poll(() => stepOn(overview), PATIENT).toContain("infra2");
  await expect.poll(async () => (await stepOn(maintenance)) === (await stepOn(overview)), PATIENT).toBe(true);
  await maintenance.locator(".headline.critical").waitFor();
  await expectUsable(maintenance, "maintenance-without-quorum");

  const incident = await open("c/prod-eu");
  await incident.getByRole("link", { name: "Open incident" }).click(PATIENT);
  await incident.getByRole("heading", { name: "Timeline" }).waitFor();
  const scheduled = await open(`maintenance/${later.id}`);
  await scheduled.getByRole("link", { name: "the next step on the Overview" }).waitFor();
  await expectUsable(scheduled, "scheduled-without-quorum");
  await expect.poll(async () => (await stepOn(incident)) === (await stepOn(overview)), PATIENT).toBe(true);

  const keys = await open("c/prod-eu/keys?prefix=/shop/");
  await keys.getByText("etcd has no quorum").first().waitFor();
  await expectUsable(keys, "keys-without-quorum");

  const incidents = await open("c/prod-eu/incidents");
  await incidents.getByLabel("Find").pressSequentially("QuorumLost");
  await incidents.waitForResponse((response) => response.url().includes("q=QuorumLost"));
  await incidents.locator(".incidents a").first().click();
  await incidents.goBack();
  expect(await incidents.getByLabel("Find").inputValue()).toBe("QuorumLost");
}, 150_000);
