// The Backups page of a monitor that stores its backups in a bucket, or encrypts them.
import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import type { Browser } from "playwright-core";
import { afterAll, beforeAll, expect, onTestFinished, test, vi } from "vitest";
import { EtcdCluster, Monitor, startServer } from "../dev/cluster.mjs";
import { openTab, pageUrl, saveScreenshot, startBrowser } from "./browser";

const HARNESS = fileURLToPath(new URL("../../tests/harness", import.meta.url));
const SERVE_BUCKET = `import signal, sys; sys.path.append(sys.argv[1])
from s3_service import S3Service
print(S3Service().url, flush=True); signal.pause()`;
const folder = mkdtempSync(join(tmpdir(), "etcd-monitor-backups-"));
const KEY = join(folder, "key.txt");
let bucket: Awaited<ReturnType<typeof startServer>>;
let cluster: EtcdCluster;
let browser: Browser;
let recipient: string;

beforeAll(async () => {
  bucket = await startServer("python3", ["-B", "-c", SERVE_BUCKET, HARNESS], join(folder, "bucket.log"));
  // A mistake must not reach the default addresses of these services.
  vi.stubEnv("AWS_ENDPOINT_URL_STS", `${bucket.url}/credentials/sts`);
  vi.stubEnv("AWS_EC2_METADATA_SERVICE_ENDPOINT", `${bucket.url}/credentials/instance`);
  execFileSync("age-keygen", ["-o", KEY], { stdio: "ignore" });
  recipient = execFileSync("age-keygen", ["-y", KEY], { encoding: "utf8" }).trim();
  cluster = await EtcdCluster.start("prod-eu", 1);
  browser = await startBrowser();
}, 60_000);

afterAll(async () => {
  await browser?.close();
  await cluster?.stop();
  await bucket?.program.stop();
  rmSync(folder, { recursive: true, force: true });
});

test.each([
  ["bucket", true, false],
  ["encrypted", false, true],
  ["encrypted-bucket", true, true],
])(
  "%s: a backup is made and verified, and the restore command works",
  async (name, isInBucket, isEncrypted) => {
    const directory = join(folder, name);
    const s3 = { bucket: "backups", prefix: `${name}/`, endpoint: bucket.url, region: "eu-test-1" };
    const monitor = await Monitor.start([cluster], {
      backup: {
        interval: "0s",
        ...(isInBucket ? { s3: { ...s3, access_key: "KEY", secret_key: "secret" } } : { directory }),
        ...(isEncrypted ? { encryption: { enabled: true, recipients: [recipient] } } : {}),
      },
    });
    onTestFinished(() => monitor.stop());
    const { page, errors } = await openTab(browser, `${await pageUrl(monitor.url)}/ui/c/prod-eu/backups`);
    await page.getByText(`Stored in ${isInBucket ? `s3://backups/${name}/` : directory}`).waitFor();
    await page.getByRole("button", { name: "Back up now" }).click();
    await page.getByRole("button", { name: "Start the backup" }).click();
    const row = page.getByRole("row", { name: "verified by a test restore" }).first();
    await row.waitFor({ timeout: 40_000 });
    expect(await row.getByText("encrypted", { exact: true }).count()).toBe(isEncrypted ? 1 : 0);
    await page.getByRole("heading", { name: /would not lose any writes.*A test restore of one member/ }).waitFor();

    await page.getByRole("button", { name: "Restore" }).click();
    const command = await page.getByRole("region", { name: "Restore" }).locator("code").first().innerText();
    expect(await page.getByText("export AGE_KEY_FILE=").count()).toBe(isEncrypted ? 1 : 0);
    await saveScreenshot(page, `backups-${name}`);
    execFileSync("bash", ["-c", command.replace("etcd-monitor", Monitor.binary)], {
      cwd: monitor.folder,
      env: { ...process.env, AGE_KEY_FILE: KEY },
      stdio: "pipe",
    });
    expect(errors()).toEqual([]);
    await page.context().close();
  },
  90_000,
);
