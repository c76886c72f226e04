// The sizes of one level of the keys: from the monitor's last count, or read from etcd.
import { useEffect } from "react";
import { Problem, query, send } from "../../data/client";
import { MINUTE, resources, useResource } from "../../data/page";
import type { Keys, Prefixes, PrefixHistory } from "../../data/types";
import { measured, type PrefixUse, read } from "../../judge/prefixes";

export const COUNT_PATH = "/api/v1/kv/prefixes/history";
const READ_PATH = "/api/v1/kv/prefixes";

// The monitor answers when the scan ends or its own timeout does, and then says why.
const SCAN = { send: (path: string) => send(path, { signal: AbortSignal.timeout(5 * MINUTE) }) };
// A larger prefix is read again only on request.
const CHEAP = { keys: 1000, bytes: 1e6 };

export interface KeyAccess {
  /** May see the monitor's counts of the keys. */
  counts: boolean;
  /** May read keys from etcd; undefined: not known yet. */
  keys: boolean | undefined;
}

export interface Sizes {
  use: PrefixUse | undefined;
  history: PrefixHistory | undefined;
  reading: Prefixes | undefined;
  /** How many keys the prefix of `reading` has now. */
  present: number | undefined;
  problem: Error | undefined;
  isLoading: boolean;
}

export const readAgain = () => resources.refresh(`${READ_PATH}?`);

/** Null: nothing is read. */
function useReading(cluster: string, under: string | null) {
  const { data, problem } = useResource<Prefixes>(under === null ? null : query(READ_PATH, { cluster, under }), SCAN);
  const first = query("/api/v1/kv", { cluster, prefix: under, keys_only: "true", limit: 1 });
  const keys = useResource<Keys>(data ? first : null, { every: 15_000 });
  // After another reading, the last number is older than the table.
  const present = data && keys.data && keys.data.revision > data.revision ? keys.data.count : undefined;
  useEffect(() => {
    if (!data || present === undefined || present === data.keys) return;
    if (present === 0 || (present <= CHEAP.keys && data.bytes <= CHEAP.bytes)) readAgain();
  }, [present]);
  return { reading: data, present, problem: problem ?? keys.problem };
}

/** `prefix` is null for the top level, which comes from the last count if there is one. */
export function useSizes(cluster: string, prefix: string | null, { counts, keys: mayRead }: KeyAccess): Sizes {
  const isCounted = counts && (prefix === null || mayRead === false);
  const path = query(COUNT_PATH, { cluster, under: prefix || null });
  const count = useResource<PrefixHistory>(isCounted ? path : null, { every: 15_000, topics: ["alert"] });
  const history = count.data;
  const isMeasured = history !== undefined && history.measured_at !== null;
  // Reading all keys is expensive, so a lost connection does not cause it.
  const isMissing = prefix !== null || (history ? !isMeasured : count.problem instanceof Problem);
  const isRead = mayRead === true && isMissing;
  const { reading, present, problem: readProblem } = useReading(cluster, isRead ? (prefix ?? "") : null);
  const use = isMeasured ? measured(history) : reading && read(reading);
  const problem = isRead ? readProblem : count.problem;
  return { use, history, reading, present, problem, isLoading: !use && !problem && (isRead || !history) };
}
