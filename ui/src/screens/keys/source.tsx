// Where the sizes come from, how old they are, and how to get newer ones.
import { useMemo } from "react";
import { Age } from "../../components/age";
import { Moment } from "../../components/moment";
import { serverClock } from "../../data/clock";
import { useCurrentMetrics } from "../../data/cluster";
import { MINUTE, useNow } from "../../data/page";
import type { Prefixes, PrefixHistory } from "../../data/types";
import { changedKeysText, excludedText } from "../../judge/prefixes";
import { Count } from "./count";
import { readAgain, type Sizes } from "./sizes";

function Reading({ answer, present }: { answer: Prefixes; present: number | undefined }) {
  const at = useMemo(() => new Date(serverClock.now()).toISOString(), [answer]);
  return (
    <p>
      Read <Age since={at} /> ago{answer.read_from && ` from ${answer.read_from}`}.{" "}
      <b>{changedKeysText(answer.under ? "prefix" : "cluster", answer.keys, present)}</b>{" "}
      <button type="button" className="plain" onClick={readAgain}>
        Read again
      </button>
    </p>
  );
}

function Counted({ history, present }: { history: PrefixHistory; present: number | null | undefined }) {
  const { measured_at: at, outdated, under, keys } = history;
  return (
    <p>
      {outdated ? <b>Outdated: counted at</b> : "Counted at"} <Moment at={at} now={useNow(MINUTE)} />,{" "}
      <Age since={at} /> ago. {!outdated && !under && <b>{changedKeysText("cluster", keys, present)}</b>}
    </p>
  );
}

export function Source({ cluster, sizes: { use, history, reading, present } }: { cluster: string; sizes: Sizes }) {
  const metrics = useCurrentMetrics(cluster).data;
  return (
    <div className="key-source">
      {use?.isLive && reading && <Reading answer={reading} present={present} />}
      {use && !use.isLive && history && <Counted history={history} present={metrics?.totals.keys} />}
      {history && <Count history={history} />}
      {use && !use.under && <p className="note push">{excludedText(metrics)}</p>}
    </div>
  );
}
