// The count of the keys: its progress, why there is none, and the button that starts one.
import { useState } from "react";
import { ActionButton, useAction } from "../../components/action";
import { ProblemText } from "../../components/block";
import { Progress } from "../../components/level";
import { Prose } from "../../components/prose";
import { change, query } from "../../data/client";
import { resources, useNow, useRefresh } from "../../data/page";
import { useRights } from "../../data/rights";
import type { PrefixHistory } from "../../data/types";
import { countState } from "../../judge/prefixes";
import { sentence } from "../../text/sentence";
import { COUNT_PATH } from "./sizes";

export function Count({ history }: { history: PrefixHistory }) {
  const { cluster, measured_at } = history;
  const { may, why } = useRights();
  const { text, share, isRunning } = countState(history, useNow());
  const [refusal, setRefusal] = useState<{ problem: Error; after: string | null }>();
  useRefresh(isRunning ? COUNT_PATH : null);
  const start = useAction(async () => {
    setRefusal(undefined);
    try {
      await change("POST", query("/api/v1/kv/prefixes/count", { cluster }));
    } catch (error) {
      setRefusal({ problem: new Error(sentence((error as Error).message)), after: measured_at });
    }
    resources.refresh(COUNT_PATH);
  });
  const isRefused = refusal?.after === measured_at && !isRunning;
  return (
    <>
      {share !== null && <Progress part={share} />}
      {isRefused ? (
        <ProblemText problem={refusal.problem} />
      ) : (
        <p role="status">
          <Prose text={text} />
          {history.outdated && !may("operate", cluster) && ` You cannot start a count. ${why("operate")}`}
        </p>
      )}
      {may("operate", cluster) && (
        <ActionButton action={start} type="button" className="plain" aria-disabled={isRunning}>
          Count now
        </ActionButton>
      )}
    </>
  );
}
