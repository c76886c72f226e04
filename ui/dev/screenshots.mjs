// Retakes the pictures in docs/images from `etcd-monitor demo`, in about five minutes.
// Usage: node dev/screenshots.mjs. ETCD_MONITOR and ETCD_BIN name the programs, as for cluster.mjs.
import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { chromium } from "playwright-core";
import { freePorts, Monitor, Program, waitFor } from "./cluster.mjs";
import { smallPng } from "./small_png.mjs";

const IMAGES = fileURLToPath(new URL("../../docs/images/", import.meta.url));
const MINUTE = 60_000;

/** Saves the Overview once it shows the headline that the picture's caption promises. */
async function take(url, name, headline) {
  const browser = await chromium.launch({
    executablePath: process.env.CHROMIUM ?? "/usr/bin/chromium",
    // Text without coloured edges makes smaller files.
    args: ["--no-sandbox", "--disable-lcd-text"],
  });
  try {
    const page = await browser.newPage({ viewport: { width: 1440, height: 980 }, locale: "en-GB", timezoneId: "UTC" });
    await page.goto(`${url}/ui/c/demo`);
    await page.getByText(headline).first().waitFor();
    // The charts load after the headline.
    await sleep(5_000);
    writeFileSync(join(IMAGES, name), await smallPng(page, await page.screenshot()));
    console.log(`wrote docs/images/${name}`);
  } finally {
    await browser.close();
  }
}

const [port] = await freePorts(1);
const url = `http://127.0.0.1:${port}`;
const folder = mkdtempSync(join(tmpdir(), "etcd-monitor-screenshots-"));
const log = join(folder, "demo.log");
const demo = new Program(Monitor.binary, ["demo", "--api-host=127.0.0.1", `--api-port=${port}`], log);
const kill = (member) => execFileSync(Monitor.binary, ["demo", "kill", member, `--api-port=${port}`]);
try {
  await waitFor(async () => (await fetch(`${url}/health?ready`)).ok, `the demo is ready (see ${log})`, 60);
  // The charts show five minutes, and switch to fifteen once there is more history.
  await sleep(3.25 * MINUTE);
  await take(url, "dashboard.png", "Tolerates the loss of 1 member");
  kill("m3");
  await sleep(MINUTE / 4);
  kill("m2");
  await sleep(MINUTE / 2);
  await take(url, "dashboard-incident.png", "Quorum is lost");
} finally {
  await demo.stop("SIGINT");
}
rmSync(folder, { recursive: true });
