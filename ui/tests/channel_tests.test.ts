// The tests of two channels are independent.
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { expect, onTestFinished, test } from "vitest";
import { waitFor } from "../dev/cluster.mjs";
import { startWorld } from "./world";

test("a channel is tested while the test of another one hangs", async () => {
  let isHanging = false;
  const receiver = createServer((request, response) => {
    if (request.url === "/hangs") isHanging = true;
    else response.end("ok");
  });
  await new Promise<void>((resolve) => receiver.listen(0, "127.0.0.1", resolve));
  const url = `http://127.0.0.1:${(receiver.address() as AddressInfo).port}`;
  const world = await startWorld({
    alerts: {
      slack: { enabled: true, webhook_url: url },
      webhook: { enabled: true, url: `${url}/hangs`, min_severity: "critical" },
    },
  });
  onTestFinished(async () => {
    receiver.closeAllConnections();
    receiver.close();
    await world.stop();
  });
  const { page, errors } = await world.open("/ui/c/prod-eu/alerts?tab=channels");
  const row = (name: string) => page.getByRole("row", { name });
  await row("webhook").getByRole("button", { name: "Send a test" }).click();
  await waitFor(async () => isHanging, "the first test");
  await row("slack").getByRole("button", { name: "Send a test" }).click();
  await row("slack").getByText("delivered in").waitFor();
  await expect(world.api("alerts/test", { channel: "webhook" })).rejects.toThrow("already running");
  expect(errors()).toEqual([]);
}, 90_000);
