// A network whose links can be cut: each member is in a namespace of its own, and a bridge connects them.
import { type ChildProcess, execFileSync, spawn } from "node:child_process";
import { readlinkSync } from "node:fs";
import { networkInterfaces } from "node:os";
import { waitFor } from "../dev/cluster.mjs";

// Reserved for tests of networks (RFC 2544).
const addressOf = (host: number) => `198.18.0.${host}`;
export const MONITOR_ADDRESS = addressOf(254);

export class Network {
  private readonly namespaces: ChildProcess[] = [];

  /** Needs a namespace of this process too, so that the machine's own network is not touched. */
  static async start(members: number): Promise<Network> {
    if (Object.keys(networkInterfaces()).some((name) => name !== "lo")) {
      throw new Error("start this test with ui/test.sh, which runs it in a network namespace of its own");
    }
    const network = new Network();
    execFileSync("ip", ["link", "add", "br0", "type", "bridge"]);
    execFileSync("ip", ["addr", "add", `${MONITOR_ADDRESS}/24`, "dev", "br0"]);
    execFileSync("ip", ["link", "set", "br0", "up"]);
    for (let index = 0; index < members; index += 1) await network.add(index);
    return network;
  }

  /** For EtcdCluster.start(). */
  get places() {
    return this.namespaces.map((_, index) => ({ host: addressOf(index + 1), command: this.enter(index) }));
  }

  split(side: number[], other: number[]): void {
    this.changeRoutes("add", side, other);
  }

  heal(side: number[], other: number[]): void {
    this.changeRoutes("del", side, other);
  }

  /** The namespaces end with their processes. */
  stop(): void {
    for (const process of this.namespaces) process.kill("SIGKILL");
    execFileSync("ip", ["link", "del", "br0"]);
  }

  private enter(index: number): string[] {
    return ["nsenter", "-t", `${this.namespaces[index]?.pid}`, "-n"];
  }

  private run(index: number, ...command: string[]): void {
    const [program = "", ...rest] = [...this.enter(index), ...command];
    execFileSync(program, rest);
  }

  private async add(index: number): Promise<void> {
    const holder = spawn("unshare", ["--net", "sleep", "infinity"]);
    this.namespaces.push(holder);
    const own = readlinkSync("/proc/self/ns/net");
    await waitFor(async () => readlinkSync(`/proc/${holder.pid}/ns/net`) !== own, "a network namespace");
    const link = `member${index}`;
    execFileSync("ip", ["link", "add", link, "type", "veth", "peer", "name", "eth0", "netns", `${holder.pid}`]);
    execFileSync("ip", ["link", "set", link, "master", "br0", "up"]);
    this.run(index, "ip", "link", "set", "lo", "up");
    this.run(index, "ip", "addr", "add", `${addressOf(index + 1)}/24`, "dev", "eth0");
    this.run(index, "ip", "link", "set", "eth0", "up");
  }

  private changeRoutes(change: "add" | "del", side: number[], other: number[]): void {
    for (const one of side) {
      for (const two of other) {
        this.run(one, "ip", "route", change, "blackhole", addressOf(two + 1));
        this.run(two, "ip", "route", change, "blackhole", addressOf(one + 1));
      }
    }
  }
}
