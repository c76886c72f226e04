// What a real monitor has just done or learned is on the pages that are open, and stays there.
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { waitFor } from "../dev/cluster.mjs";
import { saveScreenshot } from "./browser";
import { startWorld, type World } from "./world";

const PATIENT = { timeout: 90_000 };
// Shorter than the intervals at which the pages poll.
const SOON = { timeout: 8000 };
const backups = mkdtempSync(join(tmpdir(), "etcd-monitor-ui-"));
let world: World;
let status = 200;
const receiver = createServer((_, response) => response.writeHead(status).end());

beforeAll(async () => {
  await new Promise<void>((resolve) => receiver.listen(0, "127.0.0.1", resolve));
  const url = `http://127.0.0.1:${(receiver.address() as AddressInfo).port}/`;
  world = await startWorld({ alerts: { webhook: { enabled: true, url } }, backup: { directory: backups } });
}, 60_000);
afterAll(async () => {
  await world?.stop();
  receiver.close();
  rmSync(backups, { recursive: true });
});

const file = () => join(world.monitor.folder, "config.yaml");
const configuration = () => JSON.parse(readFileSync(file(), "utf8"));

function reload(settings: object): void {
  writeFileSync(file(), JSON.stringify(settings));
  world.monitor.program?.child.kill("SIGHUP");
}

test("a cluster without writes would lose nothing, and its restore command needs no host for each member", async () => {
  const { page } = await world.open("/ui/c/prod-eu/backups?restore=");
  await page.getByRole("heading", { name: "would not lose any writes" }).waitFor(PATIENT);
  expect(await page.locator(".restore .command").first().innerText()).not.toContain("--scripts");
  await page.context().close();
}, 120_000);

test("Settings shows the error of the last refused reload", async () => {
  const { page } = await world.open("/ui/settings");
  await page.getByText("healthy").waitFor();
  const good = configuration();
  for (const key of ["first_mistake", "second_mistake"]) {
    reload({ ...good, [key]: 1 });
    await page.getByRole("link", { name: key }).waitFor(SOON);
  }
  reload(good);
  await page.getByText("healthy").waitFor(SOON);
  await page.context().close();
});

test("an incident keeps a failed delivery after the channel works again", async () => {
  status = 500;
  await Promise.all([1, 2].map((index) => world.cluster.kill(index)));
  const { page } = await world.open("/ui/c/prod-eu");
  await page.getByText("delivery to webhook is failing").waitFor(PATIENT);
  await page.getByRole("link", { name: "Open incident" }).click();
  const failure = page.getByText("webhook could not be notified");
  // The message of another incident may have failed first.
  await failure.waitFor(PATIENT);
  // A failure that a retry makes up for within 5 s is left out.
  await page.waitForTimeout(6000);
  status = 200;
  await page.getByText("webhook notified of").waitFor(PATIENT);
  expect(await failure.count()).toBe(1);
  await saveScreenshot(page, "failed-delivery");
  await page.context().close();
}, 240_000);

test("after a restart of the monitor, a member is down as long as before, and its probes are no failures", async () => {
  const { page } = await world.open("/ui/c/prod-eu");
  const secondsDown = async () => (await world.api("cluster/members")).members.find(isDown).display.since_seconds;
  const isDown = (member: { state: string }) => member.state === "down";
  const before = await secondsDown();
  await world.monitor.program?.stop();
  await world.monitor.restart();
  const totals = async () => (await world.api("metrics/current")).totals;
  await waitFor(async () => (await totals()).requests_per_second !== null, "there are rates", 60);
  // The change log tries to connect every 5 s.
  await page.waitForTimeout(12_000);
  expect(await secondsDown()).toBeGreaterThan(before);
  expect((await totals()).error_ratio ?? 0).toBe(0);
  await page.getByText("Live", { exact: true }).waitFor(PATIENT);
  expect(await page.locator(".facts").innerText()).not.toMatch(/[1-9] %\n.*all methods|mostly/);
  await page.context().close();
}, 180_000);

test("a broken channel that was removed before a restart is no problem any more", async () => {
  const { page } = await world.open("/ui/settings");
  status = 404;
  for (const index of [1, 2]) world.cluster.startMember(index);
  await page.getByRole("link", { name: /reach.* webhook/ }).waitFor(PATIENT);
  await world.monitor.program?.stop();
  writeFileSync(file(), JSON.stringify({ ...configuration(), alerts: {} }));
  await world.monitor.restart();
  await page.getByText("healthy").waitFor({ timeout: 30_000 });
  await page.context().close();
}, 180_000);
