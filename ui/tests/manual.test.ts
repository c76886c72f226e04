// The manual in a browser, from a monitor that requires a login: every link, and the commands of a runbook.
import { execFileSync, spawnSync } from "node:child_process";
import { readdirSync } from "node:fs";
import type { Browser, Page } from "playwright-core";
import { afterAll, beforeAll, expect, test, vi } from "vitest";
import { EtcdCluster, Monitor } from "../dev/cluster.mjs";
import type { Alerts } from "../src/data/types";
import {
  accessibilityFaults,
  expectNoSidewaysScrolling,
  openTab,
  pageUrl,
  saveScreenshot,
  startBrowser,
} from "./browser";

const PASSWORD = "correct horse battery";
const ODD_NAME = "it's <i>`id` $(id) $ALL";
const RUNBOOK = "/docs/runbooks/MemberUnreachable.md";
let browser: Browser;
let cluster: EtcdCluster;
let monitor: Monitor;
let url: string;

beforeAll(async () => {
  const hashed = spawnSync(Monitor.binary, ["user", "hash"], { input: `${PASSWORD}\n`, encoding: "utf8" });
  const password_hash = hashed.stdout.trim().split(/\s+/).at(-1);
  const auth = {
    enabled: true,
    roles: [{ name: "tester", actions: ["read"], clusters: ["test"] }],
    users: [
      { name: "ann", password_hash, roles: ["viewer"] },
      { name: "ben", password_hash, roles: ["tester"] },
    ],
  };
  [cluster, browser] = await Promise.all([EtcdCluster.start("prod", 3, [{}, {}, { name: ODD_NAME }]), startBrowser()]);
  const endpoints = cluster.members.map((member) => member.client);
  const clusters = [
    { name: "prod", endpoints, distribution: "statefulset" },
    { name: "test", endpoints: endpoints.slice(0, 1) },
  ];
  monitor = await Monitor.start([], {
    clusters,
    api: { auth },
  });
  url = await pageUrl(monitor.url);
}, 60_000);

afterAll(async () => {
  await browser?.close();
  await monitor?.stop();
  await cluster?.stop();
});

/** Runs in the browser. Opens each page that a link leads to, and returns those pages and the links that fail. */
async function followAllLinks() {
  // Layout and painting would take most of the time.
  document.body.hidden = true;
  const faults: string[] = [];
  const anchors = new Map<string, Set<string>>();
  const links = [{ from: "", to: new URL(location.href) }];
  for (const { from, to } of links) {
    if (!anchors.has(to.pathname)) {
      const response = await fetch(to, { method: "HEAD", headers: { Accept: "text/html" } });
      if (!response.ok) faults.push(`${from}: ${to.pathname} gives ${response.status}`);
      anchors.set(to.pathname, new Set());
      if (!response.ok || !to.pathname.endsWith(".md")) continue;
      const before = to.pathname === location.pathname ? null : document.querySelector("article");
      history.replaceState(null, "", to);
      dispatchEvent(new PopStateEvent("popstate"));
      while ((document.querySelector("article") ?? before) === before) await new Promise((done) => setTimeout(done));
      anchors.set(to.pathname, new Set([...document.querySelectorAll("article [id]")].map((each) => `#${each.id}`)));
      for (const link of document.querySelectorAll<HTMLAnchorElement>("main a[href]")) {
        if (link.href.startsWith(`${location.origin}/docs/`)) links.push({ from: to.pathname, to: new URL(link.href) });
      }
      for (const picture of document.images) await picture.decode().catch(() => faults.push(`no ${picture.src}`));
      // Markdown that was not recognised: a link, a table, a code block or a step.
      for (const part of document.querySelectorAll("article :is(p, li)")) {
        const text = [...part.childNodes].map((node) => (node instanceof Text ? node.data : "_")).join("");
        if (/\]\(|\|---|```|\n *\d\. /.test(text)) faults.push(`${to.pathname}: ${text}`);
      }
    }
    if (to.hash && !anchors.get(to.pathname)?.has(to.hash)) faults.push(`${from}: no ${to.pathname}${to.hash}`);
  }
  return { faults, pages: [...anchors.keys()] };
}

test("without a login, every link leads to its page and section", async () => {
  const { page, errors } = await openTab(browser, `${url}/docs/runbooks/README.md`);
  const { faults, pages } = await page.evaluate(followAllLinks);
  expect(faults).toEqual([]);
  for (const folder of ["guide", "runbooks", "reference"]) {
    const files = readdirSync(new URL(`../../docs/${folder}`, import.meta.url)).filter((name) => name.endsWith(".md"));
    expect(
      files.filter((name) => !pages.includes(`/docs/${folder}/${name}`)),
      `${folder}: no link leads here`,
    ).toEqual([]);
  }
  expect(errors()).toEqual([]);
  await page.goto(`${url}/docs/backups.md`);
  await page.getByRole("link", { name: "table of contents" }).click();
  await page.waitForURL("**/docs/guide/README.md");
  await page.context().close();
}, 120_000);

async function openAs(name: string, path: string) {
  const tab = await openTab(browser, url + path, { permissions: ["clipboard-read", "clipboard-write"] });
  await tab.page.getByRole("heading", { name: "What to do" }).waitFor();
  expect(await tab.page.locator("article").innerText()).not.toMatch(/127\.0\.0\.1|infra|kubectl/);
  await saveScreenshot(tab.page, "runbook-public");
  await tab.page.getByRole("main").getByRole("link", { name: "Log in" }).click();
  await tab.page.getByLabel("Name").fill(name);
  await tab.page.getByLabel("Password").fill(PASSWORD);
  await tab.page.getByRole("button", { name: "Log in" }).click();
  await tab.page.getByRole("heading", { name: "What to do" }).waitFor();
  return tab;
}

/** The arguments that etcd-monitor gets when the copied command is pasted into a shell. */
async function pasted(page: Page, words: string): Promise<string[]> {
  const command = page.locator(".command", { hasText: words });
  await command.getByRole("button", { name: "Copy" }).click();
  await command.getByText("Copied").waitFor();
  const copied = await page.evaluate(() => navigator.clipboard.readText());
  const script = `etcd-monitor() { printf '%s\\n' "$@"; }\n${copied}`;
  return execFileSync("bash", ["-c", script], { encoding: "utf8" }).trimEnd().split("\n");
}

test("a reader of another cluster gets no names", async () => {
  const { page, errors } = await openAs("ben", `${RUNBOOK}?cluster=prod&member=infra1`);
  await page.getByText("that you may not read").waitFor();
  expect(await page.locator("body").innerText()).not.toMatch(/127\.0\.0\.1|infra|kubectl|prod/);
  expect(errors()).toEqual([]);
  await page.context().close();
}, 120_000);

test("the runbook of an alert has the monitor's settings and the member, whose name stays text", async () => {
  const { page, errors } = await openAs("ann", `${RUNBOOK}?cluster=prod`);
  await cluster.kill(2);
  const findAlert = async () => {
    const { alerts }: Alerts = await (await page.request.get(`${url}/api/v1/alerts?cluster=prod`)).json();
    return alerts.find((alert) => alert.rule === "MemberUnreachable" && alert.subject === ODD_NAME);
  };
  const alert = await vi.waitUntil(findAlert, { timeout: 30_000, interval: 200 });
  await page.goto(`${url}/ui/alerts/${alert.id}`);
  await page.getByRole("link", { name: "Open the runbook" }).click();
  await page.getByRole("heading", { name: "MemberUnreachable" }).waitFor();

  expect(await pasted(page, "member replace")).toContain(ODD_NAME);
  // Without HTTPS, a page has no clipboard API.
  await page.evaluate(() => Object.assign(navigator.clipboard, { writeText: undefined }));
  expect(await pasted(page, "check --hosts")).toEqual([
    "check",
    "--hosts",
    "--fix",
    expect.stringMatching(/^--config=\//),
    "--cluster=prod",
  ]);
  expect(await page.locator("main i").count()).toBe(1); // "starting"
  expect(await page.locator("article").innerText()).not.toMatch(/systemctl|df -h|no such command|\$(MEMBER|CLUSTER)/);

  for (const [colorScheme, width] of [
    ["light", 1440],
    ["dark", 320],
  ] as const) {
    await page.emulateMedia({ colorScheme });
    await page.setViewportSize({ width, height: 900 });
    await page.evaluate(() => scrollTo(0, 0));
    await saveScreenshot(page, `runbook-${colorScheme}`);
    await expectNoSidewaysScrolling(page);
    expect(await accessibilityFaults(page), colorScheme).toEqual([]);
  }

  await page.getByLabel("Member", { exact: false }).last().selectOption({ label: "infra2" });
  await page.getByText("kubectl logs infra2").waitFor();
  await page.getByRole("link", { name: "replace the member" }).click();
  await page.getByText(/member replace infra2 --config=\S+ --cluster=prod/).waitFor();
  const heading = await page.getByRole("heading", { name: "Replacing a member" }).boundingBox();
  expect(heading?.y).toBeLessThan(100);
  expect(errors()).toEqual([]);

  // The session ends.
  await page.context().clearCookies();
  await page.getByRole("main").getByRole("link", { name: "Log in" }).waitFor();
  expect(page.url()).toContain("/docs/runbooks/README.md");
  await page.context().close();
}, 120_000);
