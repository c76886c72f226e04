// Real members, a monitor that watches them, and a browser.
import { execFileSync } from "node:child_process";
import type { Browser, BrowserContextOptions } from "playwright-core";
import { EtcdCluster, Monitor, quickAlerts } from "../dev/cluster.mjs";
import { openTab, pageUrl, startBrowser, type Tab } from "./browser";

export interface World {
  cluster: EtcdCluster;
  monitor: Monitor;
  browser: Browser;
  open(path: string, options?: BrowserContextOptions): Promise<Tab>;
  /** The JSON of a successful answer below /api/v1/; with a body, of a POST. */
  api(path: string, body?: object): ReturnType<Response["json"]>;
  /** What a command prints that asks this monitor. */
  command(...words: string[]): string;
  stop(): Promise<void>;
}

/** `more` replaces sections of the configuration. */
export async function startWorld(more: object = {}): Promise<World> {
  const cluster = await EtcdCluster.start("prod-eu");
  const monitor = await Monitor.start([cluster], { ...(await quickAlerts()), ...more }).catch(async (error) => {
    await cluster.stop();
    throw error;
  });
  const url = await pageUrl(monitor.url);
  const browser = await startBrowser();
  return {
    cluster,
    monitor,
    browser,
    open: (path, options) => openTab(browser, url + path, options),
    async api(path, body) {
      const init = body && {
        method: "POST",
        body: JSON.stringify(body),
        headers: { "Content-Type": "application/json" },
      };
      const response = await fetch(`${monitor.url}/api/v1/${path}`, init);
      if (!response.ok) throw new Error(await response.text());
      return response.json();
    },
    command: (...words) =>
      execFileSync(Monitor.binary, [...words, `--server=${monitor.url}`], { encoding: "utf8", stdio: "pipe" }),
    async stop() {
      await browser.close();
      await monitor.stop();
      await cluster.stop();
    },
  };
}
