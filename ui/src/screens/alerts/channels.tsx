// Whether each channel delivers, with a button that sends a test message.
import { useState } from "react";
import { ActionButton, useAction } from "../../components/action";
import { Block, ProblemText } from "../../components/block";
import { Moment } from "../../components/moment";
import { Prose } from "../../components/prose";
import { Sign } from "../../components/sign";
import { change } from "../../data/client";
import { serverClock } from "../../data/clock";
import { useChannels } from "../../data/cluster";
import { MINUTE, resources, useNow } from "../../data/page";
import { useRights } from "../../data/rights";
import type { Channel, Trial } from "../../data/types";
import { channelState } from "../../judge/channel";
import { clock } from "../../text/time";
import { integer } from "../../text/units";

// The monitor answers when the channel has timed out, and a channel's timeout is at most 2 minutes.
const TEST_TIMEOUT = 2 * MINUTE + 10_000;

function TestButton({ channel }: { channel: string }) {
  const { may, why } = useRights();
  const [trial, setTrial] = useState<Trial & { at: number }>();
  const test = useAction(async () => {
    setTrial(undefined);
    const answer = await change<Trial>("POST", "/api/v1/alerts/test", { channel }, TEST_TIMEOUT);
    setTrial({ ...answer, at: serverClock.now() });
    resources.refresh("/api/v1/alerts/channels");
  });
  if (!may("alert")) return <span title={why("alert")}>—</span>;
  return (
    <>
      {trial && (
        <span role="status">
          <Sign tone={trial.delivered ? "ok" : "crit"} />
          Test at {clock(trial.at)}:{" "}
          {trial.delivered ? `delivered in ${trial.took_ms} ms` : `not delivered: ${trial.why ?? trial.result}`}{" "}
        </span>
      )}
      <ActionButton action={test} type="button">
        {test.isRunning ? "Sending" : "Send a test"}
      </ActionButton>
      <ProblemText problem={test.problem} />
    </>
  );
}

function Row({ channel, now }: { channel: Channel; now: number }) {
  const { tone, text } = channelState(channel);
  return (
    <tr>
      <td>
        <Sign tone={tone} />
        {channel.channel}
      </td>
      <td className="wrap">
        <Prose text={text} />
      </td>
      <td data-label="Last delivered">
        <Moment at={channel.last_delivered} now={now} />
      </td>
      <td className="num" data-label="Delivered">
        {integer(channel.delivered)}
      </td>
      <td className="num" data-label="Failed attempts">
        {integer(channel.failed_attempts)}
      </td>
      <td className="num" data-label="Waiting">
        {integer(channel.waiting)}
      </td>
      <td className="num" data-label="Undelivered">
        {integer(channel.dead_letters)}
      </td>
      <td className="num wrap">
        <TestButton channel={channel.channel} />
      </td>
    </tr>
  );
}

export function Channels() {
  const now = useNow(MINUTE);
  return (
    <Block of={useChannels()}>
      {({ channels, state_db }) => (
        <>
          {state_db && (
            <p className="problem">state.db cannot be written, so notifications are queued in memory: {state_db.why}</p>
          )}
          {channels.length === 0 && (
            <p className="section">
              No notification channels are configured. Add one under <code>alerts</code> in the configuration.
            </p>
          )}
          {channels.length > 0 && (
            <table className="channels">
              <thead>
                <tr>
                  <th>Channel</th>
                  <th>State</th>
                  <th>Last delivered</th>
                  <th className="num">Delivered</th>
                  <th className="num">Failed attempts</th>
                  <th className="num">Waiting</th>
                  <th className="num">Undelivered</th>
                  <th />
                </tr>
              </thead>
              <tbody>
                {channels.map((channel) => (
                  <Row key={channel.channel} channel={channel} now={now} />
                ))}
              </tbody>
            </table>
          )}
        </>
      )}
    </Block>
  );
}
