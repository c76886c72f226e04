// Whether notifications arrive. A channel that has not sent anything has proved nothing.
import type { Channel } from "../data/types";
import { count, list } from "../text/units";
import type { Tone } from "./member";

export function channelState(channel: Channel): { tone: Tone; text: string } {
  if (channel.broken || channel.failing_since !== null) return { tone: "crit", text: channel.last_error ?? "failing" };
  if (channel.dead_letters > 0) {
    const lost = count(channel.dead_letters, "message");
    return { tone: "warn", text: `${lost} could not be delivered: see \`etcd-monitor alerts dead\`` };
  }
  if (channel.last_delivered === null) return { tone: "unknown", text: "no alerts sent since the monitor started" };
  return { tone: "ok", text: "last delivery succeeded" };
}

export function channelsSummary(channels: readonly Channel[]): { fails: boolean; text: string } {
  const names = (tone: Tone) =>
    list(channels.filter((each) => channelState(each).tone === tone).map((each) => each.channel));
  if (channels.length === 0) return { fails: false, text: "No notification channels are configured." };
  if (names("crit")) return { fails: true, text: `Delivery to ${names("crit")} is failing.` };
  if (names("warn")) return { fails: true, text: `Messages to ${names("warn")} were not delivered.` };
  return {
    fails: false,
    text: names("unknown")
      ? `No alerts sent to ${names("unknown")} since the monitor started.`
      : "All channels are working.",
  };
}
