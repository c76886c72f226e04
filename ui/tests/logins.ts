// The steps of a login, as a user takes them.
import { execSync } from "node:child_process";
import type { Page } from "playwright-core";
import { Monitor } from "../dev/cluster.mjs";

export const DEFAULT_ACCESS = { api: { anonymous_role: "" } };

/** An incident that is open from the start. */
export const WITH_INCIDENT = {
  alerts: { rules: [{ alert: "HasLeader", expr: "etcd_server_has_leader == 1", labels: { severity: "critical" } }] },
};

/** Returns what the command prints. */
export const run = (command: string, input = ""): string =>
  execSync(command.replace(/^(sudo )?etcd-monitor/, Monitor.binary), { input, encoding: "utf8", stdio: "pipe" }).trim();

export const linkTo = (monitor: Monitor, page = monitor.url): string =>
  run(`etcd-monitor open '${page}' --api-port=${new URL(monitor.url).port}`);

/** Runs the command that the page shows, and returns its link. */
export const linkFrom = async (page: Page): Promise<string> =>
  run((await page.locator(".command code:visible").textContent()) ?? "");

export async function follow(page: Page, link: string): Promise<void> {
  await page.goto(link);
  await page.getByRole("button", { name: "Log in" }).click();
  await page.waitForURL((url) => !url.pathname.includes("/auth/"));
}

/** The status of a request with the cookies of this page. */
export const statusOf = (page: Page, path: string): Promise<number> =>
  page.evaluate(async (url) => (await fetch(url)).status, path);

/** Opens the incident of WITH_INCIDENT, and returns the field for a note. */
export async function openNote(page: Page, url: string) {
  await page.goto(`${url}/ui/c/prod-eu/incidents`);
  await page.locator("main a[href*='/incidents/']").first().click();
  return page.getByRole("textbox", { name: "Note" });
}

/** Kills the monitor, and starts it again after the page has noticed. */
export async function restartUnder(page: Page, monitor: Monitor): Promise<void> {
  await monitor.program?.stop("SIGKILL");
  await page.getByText("No connection to etcd-monitor").waitFor();
  await monitor.restart();
  await page.getByText("No connection to etcd-monitor").waitFor({ state: "hidden" });
}
