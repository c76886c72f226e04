// Long lists: the first page is live, further ones are added on request.
import { useEffect, useState } from "react";
import { Problem, query, read, send } from "../data/client";
import { useResource } from "../data/page";
import { Loading, Unreadable } from "./block";

type Answer<T> = Record<string, T[] | string | null>;
type Parameters = Record<string, string | number | null>;

export interface Pages<T> {
  rows: T[];
  loaded: boolean;
  problem: Error | undefined;
  more: (() => Promise<void>) | undefined;
}

const NONE: never[] = [];

/** `list`: the field of the answer that holds the rows. */
export function usePages<T>(path: string, list: string, parameters: Parameters): Pages<T> {
  const first = query(path, parameters);
  const { data, problem } = useResource<Answer<T>>(first, { every: 30_000, topics: ["event", "alert"] });
  const [older, setOlder] = useState<{ of: string; rows: T[]; next: string | null }>();
  const [failure, setFailure] = useState<Error>();
  const added = older?.of === first ? older : undefined;
  useEffect(() => setFailure(undefined), [first]);
  const next = added ? added.next : ((data?.next_cursor as string | null | undefined) ?? null);
  const more = async () => {
    try {
      const answer = await read<Answer<T>>(await send(query(path, { ...parameters, cursor: next })));
      // The first page is kept as it is now: new rows would push its last ones out.
      const before = added?.rows ?? (data?.[list] as T[]);
      setOlder({ of: first, rows: [...before, ...(answer[list] as T[])], next: answer.next_cursor as string | null });
    } catch (error) {
      setFailure(error instanceof Problem ? error : new Error("etcd-monitor did not respond"));
    }
  };
  return {
    rows: added?.rows ?? (data?.[list] as T[] | undefined) ?? NONE,
    loaded: data !== undefined,
    problem: failure ?? problem,
    more: next === null ? undefined : more,
  };
}

export function MoreButton<T>({ pages, empty }: { pages: Pages<T>; empty: string }) {
  return (
    <>
      <Unreadable problem={pages.problem} />
      {!pages.loaded && !pages.problem && <Loading />}
      {pages.loaded && !pages.problem && pages.rows.length === 0 && <p className="section">{empty}</p>}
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
