import { expect, test } from "vitest";
import type { Channel } from "../data/types";
import { channelState, channelsSummary } from "./channel";

const AT = "2026-12-08T14:32:07Z";

test.each<[Partial<Channel>, string, string]>([
  [{}, "unknown", "No alerts sent to slack since the monitor started."],
  [{ last_delivered: AT }, "ok", "All channels are working."],
  [{ last_delivered: AT, failing_since: AT }, "crit", "Delivery to slack is failing."],
  [{ dead_letters: 2 }, "warn", "Messages to slack were not delivered."],
  [{ dead_letters: 2, last_delivered: AT }, "warn", "Messages to slack were not delivered."],
  [{ broken: true }, "crit", "Delivery to slack is failing."],
])("a channel with %j is %s", (changes, tone, summary) => {
  const channel = { channel: "slack", broken: false, failing_since: null, last_delivered: null, ...changes } as Channel;
  expect(channelState(channel).tone).toBe(tone);
  expect(channelsSummary([channel]).text).toBe(summary);
});
