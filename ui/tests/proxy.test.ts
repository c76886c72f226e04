// The dashboard below a path, behind nginx with TLS and the configuration of the documentation.
import { type ChildProcess, execFileSync, spawn } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { connect } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Browser, Page } from "playwright-core";
import { afterAll, afterEach, beforeAll, expect, test } from "vitest";
import { EtcdCluster, freePorts, Monitor, waitFor } from "../dev/cluster.mjs";
import { accessibilityFaults, openMore, openTab, saveScreenshot, startBrowser } from "./browser";

const NGINX = process.env.NGINX ?? "/usr/sbin/nginx";
const PASSWORD = "correct horse battery";
const folder = mkdtempSync(join(tmpdir(), "etcd-monitor-proxy-"));
let clusters: EtcdCluster[] = [];
let monitor: Monitor;
let nginx: ChildProcess;
let browser: Browser;
let page: Page;
let errors: () => string[];
/** Of the monitor, for users. */
let url: string;
const outside: string[] = [];

async function startNginx(port: number): Promise<ChildProcess> {
  const manual = readFileSync(new URL("../../docs/reference/dashboard.md", import.meta.url), "utf8");
  const example = /```nginx\n([^`]+)```/.exec(manual)?.[1] ?? "";
  const certificate = "req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=localhost";
  execFileSync("openssl", `${certificate} -keyout key.pem -out cert.pem`.split(" "), { cwd: folder, stdio: "ignore" });
  const temporary = ["client_body", "proxy", "fastcgi", "uwsgi", "scgi"].map((name) => `${name}_temp_path ${name};`);
  writeFileSync(
    join(folder, "nginx.conf"),
    `daemon off; master_process off; pid nginx.pid; events {} ${process.getuid?.() === 0 ? "user root;" : ""}
     http { access_log off; ${temporary.join(" ")}
       server { listen 127.0.0.1:${port} ssl; ssl_certificate cert.pem; ssl_certificate_key key.pem;
         ${example.replace("http://127.0.0.1:8080", monitor.url)} } }`,
  );
  const child = spawn(NGINX, ["-p", folder, "-c", "nginx.conf", "-e", "stderr"], { stdio: "inherit" });
  const accepts = () =>
    new Promise((resolve, reject) => {
      const socket = connect(port, "127.0.0.1", () => resolve(socket.destroy())).on("error", reject);
    });
  await waitFor(accepts, "nginx accepts connections", 10);
  return child;
}

beforeAll(async () => {
  const [port] = await freePorts(1);
  url = `https://127.0.0.1:${port}/etcd`;
  const hash = execFileSync(Monitor.binary, ["user", "hash"], { input: `${PASSWORD}\n`, encoding: "utf8" });
  const users = [{ name: "ann", password_hash: hash.trim().split(/\s+/).at(-1), roles: ["admin"] }];
  clusters = await Promise.all(["prod-eu", "staging"].map((name) => EtcdCluster.start(name, 1)));
  monitor = await Monitor.start(clusters, {
    api: { auth: { enabled: true, users } },
    alerts: { external_url: url },
    backup: { directory: join(folder, "backups"), interval: "0s" },
  });
  nginx = await startNginx(port);
  browser = await startBrowser();
  ({ page, errors } = await openTab(browser, "about:blank", { ignoreHTTPSErrors: true }));
  page.on("request", (request) => request.url().startsWith(url) || outside.push(request.url()));
}, 60_000);

afterEach(() => expect(outside).toEqual([]));

afterAll(async () => {
  await browser?.close();
  nginx?.kill();
  await monitor?.stop();
  for (const cluster of clusters) await cluster.stop();
  rmSync(folder, { recursive: true, force: true });
});

const linksOutside = () =>
  page.evaluate((root) => {
    const links = [...document.querySelectorAll("a[href]")].map((link) => (link as HTMLAnchorElement).href);
    const forms = [...document.forms].map((form) => form.action);
    return [...links, ...forms].filter((to) => to.startsWith(location.origin) && !to.startsWith(root));
  }, url);

test("a link from a message leads through the login to its page", async () => {
  await page.goto(`${url}/ui/c/prod-eu/alerts?tab=rules`);
  await page.getByLabel("Name").fill("ann");
  await page.getByLabel("Password").fill(PASSWORD);
  await page.getByRole("button", { name: "Log in" }).click();
  await page.getByRole("link", { name: "QuorumLost" }).waitFor();
  expect(page.url()).toBe(`${url}/ui/c/prod-eu/alerts?tab=rules`);
  expect(errors().filter((error) => !error.includes("401"))).toEqual([]);
});

test.each([
  ["/ui/c/prod-eu", "Peer links"],
  ["/ui/c/prod-eu/members/infra1", "Linearizable read"],
  ["/ui/c/prod-eu/metrics", "latest values"],
  ["/ui/c/prod-eu/alerts?tab=rules", "QuorumLost"],
  ["/ui/settings", "Log out everywhere"],
  // The start page calls clusters healthy only after the event stream has sent the alerts.
  ["", "2 healthy"],
])("all links of %j stay below the path", async (path, text) => {
  await page.goto(url + path);
  await page.getByText(text).first().waitFor();
  expect(await linksOutside()).toEqual([]);
  expect(errors()).toEqual([]);
});

test("the start page has a card for each of a few clusters", async () => {
  await page.goto(`${url}/`);
  await page.getByText("2 healthy").waitFor();
  expect(await page.locator(".card").getByText("1 of 1").count()).toBe(2);
  await saveScreenshot(page, "few-clusters");
  expect(await accessibilityFaults(page)).toEqual([]);
});

test("an alert is silenced before it fires", async () => {
  await page.goto(`${url}/ui/c/prod-eu/alerts`);
  await page.getByRole("button", { name: "New silence" }).click();
  await page.getByLabel("Rule", { exact: true }).selectOption("FsyncSlow");
  await page.getByLabel("Add a matcher").fill("subject=~infra.*");
  await page.getByLabel("Reason").fill("new disks");
  await saveScreenshot(page, "new-silence");
  expect(await accessibilityFaults(page)).toEqual([]);
  await page.getByRole("button", { name: "Silence for 4 h" }).click();
  await page.getByRole("row", { name: /active.*FsyncSlow in prod-eu.*infra\.\*.*ann.*new disks/ }).waitFor();
});

test("a backup is made on request, and the restore command names its configuration", async () => {
  await openMore(page, "Backups");
  await page.getByRole("button", { name: "Back up now" }).click();
  await page.getByRole("button", { name: "Start the backup" }).click();
  await page.getByRole("cell", { name: "verified by a test restore" }).waitFor();
  await page.getByRole("button", { name: "Restore" }).click();
  await page
    .getByText(`--at=latest --scripts=restore-prod-eu --config=${join(monitor.folder, "config.yaml")}`)
    .waitFor();
  expect(errors()).toEqual([]);
});

test("the audit log has these changes", async () => {
  await openMore(page, "Audit log");
  for (const action of ["logged in", "created a silence", "started a backup"])
    await page
      .getByRole("row", { name: new RegExp(`ann ${action}.*succeeded`) })
      .first()
      .waitFor();
  expect(await page.getByRole("row", { name: /a silence.*succeeded/ }).count(), "without the previews").toBe(1);
  await page.getByLabel("User").fill("bob");
  await page.keyboard.press("Enter");
  await page.getByText("No matching entries").waitFor();
});

test("a report covers the chosen period", async () => {
  await page.goto(`${url}/ui/c/prod-eu/incidents`);
  await page.getByRole("button", { name: "Report" }).click();
  await page.getByLabel("From").fill("2001-01-01T00:00");
  await page.getByRole("button", { name: "Open the report" }).click();
  await page.getByRole("alert").getByText("400 days").waitFor();
  await page.getByRole("button", { name: "Last month" }).click();
  await saveScreenshot(page, "report");
  expect(await accessibilityFaults(page)).toEqual([]);
  await page.getByRole("button", { name: "Open the report" }).click();
  await page.waitForURL(/\/etcd\/api\/v1\/report\?format=html&cluster=prod-eu&from=.*&to=/);
  await page.getByText("prod-eu").first().waitFor();
});

test("logging out returns to the login page", async () => {
  await page.goto(`${url}/ui/settings`);
  await page.getByRole("link", { name: "ann" }).click();
  await page.getByRole("button", { name: "Log out", exact: true }).click();
  await page.getByText("You are logged out.").waitFor();
  expect(page.url()).toBe(`${url}/auth/login?out`);
});
