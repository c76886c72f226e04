// Starts etcd members and a monitor on loopback, for the dev server and the browser tests.
// Usage: node dev/cluster.mjs [MEMBERS]: prints the monitor's URL, and stops everything on Ctrl-C.
import { spawn } from "node:child_process";
import { mkdtempSync, openSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createServer as createReceiver } from "node:http";
import { get } from "node:https";
import { createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";

const ETCD = process.env.ETCD_BIN ?? "etcd";
const MONITOR = process.env.ETCD_MONITOR ?? fileURLToPath(new URL("../../bin/etcd-monitor", import.meta.url));

/** Ports that are free now, on loopback. */
export async function freePorts(count) {
  const servers = await Promise.all(
    Array.from(
      { length: count },
      () =>
        new Promise((resolve) => {
          const server = createServer().listen(0, "127.0.0.1", () => resolve(server));
        }),
    ),
  );
  const ports = servers.map((server) => server.address().port);
  await Promise.all(servers.map((server) => new Promise((resolve) => server.close(resolve))));
  return ports;
}

export async function waitFor(check, what, seconds = 30) {
  const end = Date.now() + seconds * 1000;
  while (Date.now() < end) {
    if (await check().catch(() => false)) return;
    await new Promise((resolve) => setTimeout(resolve, 100));
  }
  throw new Error(`${what}: not within ${seconds} s`);
}

export class Program {
  constructor(command, args, log) {
    const out = openSync(log, "a");
    this.child = spawn(command, args, {
      stdio: ["ignore", out, out],
      env: { ...process.env, ETCD_UNSUPPORTED_ARCH: "" },
    });
    this.ended = new Promise((resolve) => this.child.once("exit", resolve));
  }
  async stop(signal = "SIGTERM") {
    if (this.child.exitCode === null && this.child.signalCode === null) this.child.kill(signal);
    await this.ended;
  }
}

/** Starts a server that prints its URL first. */
export async function startServer(command, args, log) {
  const program = new Program(command, args, log);
  const url = () => /https?:\/\/127\.0\.0\.1:\d+/.exec(readFileSync(log, "utf8"))?.[0] ?? "";
  await waitFor(async () => url() !== "", `${command} prints its URL`).catch(async (error) => {
    await program.stop();
    throw new Error(`${error.message}\n${readFileSync(log, "utf8")}`);
  });
  return { program, url: url() };
}

export class EtcdCluster {
  name = "";
  folder = "";
  members = /** @type {{name: string, client: string, peer: string, command: string[], program: any}[]} */ ([]);
  /**
   * @param {string} name of the cluster
   * @param {{host?: string, command?: string[], name?: string}[]} places of the members: an address, a prefix for their command, and a name
   */
  static async start(name, count = 3, places = []) {
    const cluster = new EtcdCluster();
    const ports = await freePorts(count * 2);
    cluster.name = name;
    cluster.folder = mkdtempSync(join(tmpdir(), "etcd-monitor-ui-"));
    cluster.members = Array.from({ length: count }, (_, i) => ({
      name: places[i]?.name ?? `infra${i + 1}`,
      client: `http://${places[i]?.host ?? "127.0.0.1"}:${ports[2 * i]}`,
      peer: `http://${places[i]?.host ?? "127.0.0.1"}:${ports[2 * i + 1]}`,
      command: [...(places[i]?.command ?? []), ETCD],
      program: null,
    }));
    for (const index of cluster.members.keys()) cluster.startMember(index);
    await waitFor(async () => (await fetch(`${cluster.members[0].client}/health`)).ok, "etcd is healthy");
    return cluster;
  }
  startMember(index) {
    const { name, client, peer, command } = this.members[index];
    const [program, ...before] = command;
    this.members[index].program = new Program(
      program,
      [
        ...before,
        "--name",
        name,
        "--data-dir",
        join(this.folder, `${this.name}-${name}`),
        "--listen-client-urls",
        client,
        "--advertise-client-urls",
        client,
        "--listen-peer-urls",
        peer,
        "--initial-advertise-peer-urls",
        peer,
        "--initial-cluster",
        this.members.map((m) => `${m.name}=${m.peer}`).join(","),
        "--initial-cluster-token",
        this.name,
        "--heartbeat-interval=100",
        "--election-timeout=1000",
      ],
      join(this.folder, `${this.name}-${name}.log`),
    );
  }
  kill(index) {
    return this.members[index].program.stop("SIGKILL");
  }
  async stop() {
    await Promise.all(this.members.map((m) => m.program.stop("SIGKILL")));
    rmSync(this.folder, { recursive: true, force: true });
  }
}

/** Alerts whose timing suits the tests, and a channel that accepts them. */
export async function quickAlerts() {
  const receiver = createReceiver((_, response) => response.end("ok"));
  await new Promise((resolve) => receiver.listen(0, "127.0.0.1", resolve));
  receiver.unref();
  return {
    alerts: {
      rules: [
        { name: "MemberUnreachable", for: "1m" },
        { name: "QuorumAtRisk", for: "3s" },
        { name: "AlarmNospace", keep_firing_for: "10m" },
      ],
      webhook: { enabled: true, url: `http://127.0.0.1:${receiver.address().port}/` },
    },
  };
}

export class Monitor {
  static binary = MONITOR;
  url = "";
  folder = "";
  program = /** @type {Program | null} */ (null);
  /** @param {EtcdCluster[]} clusters; `more` is merged into the configuration. */
  static async start(clusters, more = {}, binary = MONITOR) {
    const monitor = new Monitor();
    monitor.folder = mkdtempSync(join(tmpdir(), "etcd-monitor-ui-"));
    monitor.binary = binary;
    [monitor.port] = await freePorts(1);
    const { api = {}, ...rest } = more;
    monitor.certificate = api.tls?.cert_file;
    monitor.url = `${api.tls ? "https" : "http"}://127.0.0.1:${monitor.port}`;
    writeFileSync(
      join(monitor.folder, "config.yaml"),
      JSON.stringify({
        clusters: clusters.map((c) => ({ name: c.name, endpoints: c.members.map((m) => m.client) })),
        monitoring: { health_check_interval: "5s", metrics_interval: "5s" },
        storage: { directory: join(monitor.folder, "state") },
        api: { host: "127.0.0.1", port: monitor.port, keys: true, anonymous_role: "admin", ...api },
        ...rest,
      }),
    );
    await monitor.restart();
    return monitor;
  }
  async restart() {
    this.program = new Program(
      this.binary,
      [`--config=${join(this.folder, "config.yaml")}`],
      join(this.folder, "monitor.log"),
    );
    await waitFor(() => this.isReady(), "the monitor is ready");
  }
  async isReady() {
    const url = `${this.url}/health?ready`;
    if (!this.certificate) return (await fetch(url)).ok;
    // fetch() cannot be told to trust a certificate.
    return new Promise((resolve, reject) => {
      const ca = readFileSync(this.certificate);
      get(url, { ca }, (answer) => resolve(answer.resume().statusCode === 200)).on("error", reject);
    });
  }
  async stop() {
    await this.program.stop();
    rmSync(this.folder, { recursive: true, force: true });
  }
}

if (process.argv[1] && import.meta.url.endsWith(process.argv[1].split("/").pop())) {
  const cluster = await EtcdCluster.start("prod-eu", Number(process.argv[2] ?? 3));
  const monitor = await Monitor.start([cluster], await quickAlerts()).catch(async (error) => {
    await cluster.stop();
    throw error;
  });
  console.log(
    monitor.url,
    monitor.folder,
    JSON.stringify(cluster.members.map((m) => ({ ...m, program: m.program.child.pid }))),
  );
  const stop = async () => {
    await monitor.stop();
    await cluster.stop();
    process.exit(0);
  };
  process.once("SIGINT", stop).once("SIGTERM", stop);
}
