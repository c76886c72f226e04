// Retakes the pictures in docs/guide/images from `etcd-monitor demo`, in about six minutes.
// Usage: node dev/screenshots.mjs. ETCD_MONITOR and ETCD_BIN name the programs, as for cluster.mjs.
import { execFile } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { chromium } from "playwright-core";
import { freePorts, Monitor, Program, waitFor } from "./cluster.mjs";
import { smallPng } from "./small_png.mjs";

const IMAGES = fileURLToPath(new URL("../../docs/guide/images/", import.meta.url));

const [port] = await freePorts(1);
const url = `http://127.0.0.1:${port}`;

/** Saves a page of the dashboard once it shows the text that the picture's caption promises. */
async function take(browser, name, path, text, height = 940) {
  const page = await browser.newPage({ viewport: { width: 1440, height }, locale: "en-GB", timezoneId: "UTC" });
  await page.goto(`${url}/ui/${path}`);
  await page.locator("body", { hasText: text }).waitFor();
  // The charts load after the text.
  await sleep(3_000);
  await page.locator("main", { hasNotText: /loading/i }).waitFor();
  writeFileSync(join(IMAGES, name), await smallPng(page, await page.screenshot()));
  await page.close();
  console.log(`wrote docs/guide/images/${name}`);
}

const control = (...words) => promisify(execFile)(Monitor.binary, ["demo", ...words, `--api-port=${port}`]);

async function api(path, body) {
  const post = { method: "POST", headers: { "Content-Type": "application/json" }, body: JSON.stringify(body) };
  const answer = await fetch(`${url}/api/v1/${path}`, body && post);
  if (!answer.ok) throw new Error(`${path}: ${answer.status} ${await answer.text()}`);
  return answer.json();
}

async function takeHealthyPages(browser) {
  // The demo's benchmark ends within the first minute.
  await sleep(70_000);
  await control("storm", "--duration=20s");
  await waitFor(() => api("backups", {}), "a backup starts", 60);
  await sleep(20_000);
  await take(browser, "metrics.png", "c/demo/metrics?from=2m", "Latency", 900);
  await take(browser, "keys.png", "c/demo/keys?prefix=/shop/", "carts/", 420);
  await take(browser, "backups.png", "c/demo/backups", "Change log", 660);
}

async function takeOutage(browser, started) {
  // The charts of the Overview span five minutes at first, and fifteen once there is more data.
  await sleep(started + 245_000 - Date.now());
  await control("kill", "m3");
  await sleep(10_000);
  await control("kill", "m2");
  await sleep(20_000);
  await take(browser, "overview.png", "c/demo", "Quorum is lost", 1240);
  const { id } = (await api("incidents")).incidents.find((incident) => incident.severity === "critical");
  await api(`incidents/${id}/ack`, { by: "on-call", comment: "Starting m2 and m3." });
  await control("start", "m2");
  await control("start", "m3");
  await sleep(20_000);
  await take(browser, "incident.png", `incidents/${id}`, "Quorum was lost");
}

const folder = mkdtempSync(join(tmpdir(), "etcd-monitor-screenshots-"));
const log = join(folder, "demo.log");
const browser = await chromium.launch({
  executablePath: process.env.CHROMIUM ?? "/usr/bin/chromium",
  // Text without coloured edges makes smaller files.
  args: ["--no-sandbox", "--disable-lcd-text"],
});
const demo = new Program(Monitor.binary, ["demo", "--api-host=127.0.0.1", `--api-port=${port}`], log);
try {
  await waitFor(async () => (await fetch(`${url}/health?ready`)).ok, `the demo is ready (see ${log})`, 60);
  const started = Date.now();
  await takeHealthyPages(browser);
  await takeOutage(browser, started);
} finally {
  await demo.stop("SIGINT");
  await browser.close();
}
rmSync(folder, { recursive: true });
