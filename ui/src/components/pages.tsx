// Long lists: "Show more" makes them longer, and all of their rows stay live.
import { useRef, useState } from "react";
import { query } from "../data/client";
import { useResource } from "../data/page";
import type { Topic } from "../data/resources";
import { sendForRows } from "../data/rows";
import { Loading, Unreadable } from "./block";

type Answer<T> = Record<string, T[] | string | null>;
type Parameters = Record<string, string | number | null>;

export interface Pages<T> {
  rows: T[];
  loaded: boolean;
  problem: Error | undefined;
  more: (() => void) | undefined;
}

const NONE: never[] = [];
const STEP = 100;
const TOPICS: readonly Topic[] = ["event", "alert"];

/** `list`: the field of the answer that holds the rows. */
export function usePages<T>(path: string, list: string, parameters: Parameters, topics = TOPICS): Pages<T> {
  const name = query(path, parameters);
  const [wanted, setWanted] = useState({ of: name, limit: STEP });
  const limit = wanted.of === name ? wanted.limit : STEP;
  const { data, problem } = useResource<Answer<T>>(query(path, { ...parameters, limit }), {
    every: 30_000,
    topics,
    send: (address) => sendForRows(address, list),
  });
  // The shorter list stays until the longer one has arrived.
  const last = useRef<{ of: string; limit: number; data: Answer<T> }>();
  if (data) last.current = { of: name, limit, data };
  const shown = last.current?.of === name ? last.current : undefined;
  return {
    rows: (shown?.data[list] as T[] | undefined) ?? NONE,
    loaded: shown !== undefined,
    problem,
    more: shown?.data.next_cursor ? () => setWanted({ of: name, limit: shown.limit + STEP }) : undefined,
  };
}

export function MoreButton<T>({ pages, empty }: { pages: Pages<T>; empty: string }) {
  return (
    <>
      <Unreadable problem={pages.problem} />
      {!pages.loaded && !pages.problem && <Loading />}
      {pages.loaded && !pages.problem && pages.rows.length === 0 && !pages.more && <p className="section">{empty}</p>}
      {pages.more && (
        <p className="actions">
          <button type="button" onClick={pages.more}>
            Show more
          </button>
        </p>
      )}
    </>
  );
}
