// Where the sizes of the prefixes come from, and how old they are.
import { useMemo } from "react";
import { Age } from "../../components/age";
import { Moment } from "../../components/moment";
import { serverClock } from "../../data/clock";
import { useCurrentMetrics } from "../../data/cluster";
import { MINUTE, resources, useNow } from "../../data/page";
import type { Prefixes, PrefixHistory } from "../../data/types";
import { changedKeysText, excludedText } from "../../judge/prefixes";
import { duration } from "../../text/units";

export const READ_PATH = "/api/v1/kv/prefixes";

/** Reading all keys is expensive, so it is repeated only on request. */
function Reading({ answer }: { answer: Prefixes }) {
  const at = useMemo(() => new Date(serverClock.now()).toISOString(), [answer]);
  return (
    <>
      Read{answer.read_from && ` from ${answer.read_from}`} <Age since={at} /> ago, at revision {answer.revision}, in{" "}
      {duration(answer.took_seconds)}.{" "}
      <button type="button" className="plain" onClick={() => resources.refresh(`${READ_PATH}?`)}>
        Read again
      </button>
    </>
  );
}

interface Props {
  cluster: string;
  history: PrefixHistory | undefined;
  answer: Prefixes | undefined;
}

export function Source({ cluster, history, answer }: Props) {
  const now = useNow(MINUTE);
  const metrics = useCurrentMetrics(cluster).data;
  return (
    <p className="second">
      {answer && <Reading answer={answer} />}
      {!answer && history && (
        <>
          {history.outdated ? <b>Outdated: counted at</b> : "Counted at"} <Moment at={history.measured_at} now={now} />,{" "}
          <Age since={history.measured_at} /> ago. <b>{changedKeysText(history, metrics?.totals.keys)}</b>
        </>
      )}{" "}
      {excludedText(metrics)}
    </p>
  );
}
