// The data of this browser page: what it requests, and whether that is up to date.
import { useCallback, useEffect, useSyncExternalStore } from "react";
import { serverClock } from "./clock";
import { type Fault, LATE, type Options, type Resource, Resources } from "./resources";
import { currentPage, onMonitor } from "./root";

/** The login leads back to this page. */
export function loginAddress(): string {
  return onMonitor(`/auth/login?next=${encodeURIComponent(currentPage())}`);
}

export const ME = "/auth/me";

export const resources: Resources = new Resources(undefined, (status) => {
  if (status !== 401) return;
  // The page then shows what needs no login, or leads to the login page.
  resources.refresh(ME);
});

/** A page of the API, kept up to date while the component is shown. Null: none. */
export function useResource<T>(path: string | null, options: Options = {}): Resource<T> {
  const subscribe = useCallback(
    (listener: () => void) => (path === null ? () => {} : resources.subscribe(path, options, listener)),
    [path],
  );
  return useSyncExternalStore(subscribe, () => resources.get(path ?? "")) as Resource<T>;
}

/** Requests the pages whose path begins with `prefix` at this interval, while something is in progress. Null: not now. */
export function useRefresh(prefix: string | null, every = 1000): void {
  useEffect(() => {
    if (prefix === null) return;
    const timer = setInterval(() => resources.refresh(prefix), every);
    return () => clearInterval(timer);
  }, [prefix, every]);
}

const tickers = new Set<() => void>();
let second = 0;

function tick(): void {
  second = serverClock.now();
  for (const each of tickers) each();
}
// Ages on the screen would be wrong until the next tick.
serverClock.onChange = tick;

function subscribeToTicks(listener: () => void): () => void {
  if (tickers.size === 0) {
    second = serverClock.now();
    timer = setInterval(tick, 1000);
  }
  tickers.add(listener);
  return () => {
    tickers.delete(listener);
    if (tickers.size === 0) clearInterval(timer);
  };
}
let timer: ReturnType<typeof setInterval>;

/** The server's time in milliseconds since 1970, rounded up to a step, after which the component is rendered again. */
export function useNow(step = 1000): number {
  return useSyncExternalStore(subscribeToTicks, () => Math.ceil((second || serverClock.now()) / step) * step);
}

/** For texts that depend only on the day. */
export const MINUTE = 60_000;

/** A text that changes with time: the component is rendered again only when the text differs. */
export function useTimeText(text: (now: number) => string): string {
  return useSyncExternalStore(subscribeToTicks, () => text(second || serverClock.now()));
}

export interface Connection {
  live: boolean;
  /** This page has received data at least once. */
  answered: boolean;
  /** Milliseconds without an answer, in whole seconds; 0 while all is well. */
  waiting: number;
  /** Milliseconds since the data on the screen was right; undefined: there is none. */
  age: number | undefined;
  next: number;
  fault: Fault;
  reason: string | undefined;
  /** Why a part of a live page is missing or old. */
  problem: Error | undefined;
}

const LIVE: Connection = {
  live: true,
  answered: true,
  waiting: 0,
  age: 0,
  next: 0,
  fault: "silent",
  reason: undefined,
  problem: undefined,
};
let connection = LIVE;

function currentConnection(): Connection {
  const { age, waiting, next, fault, reason, answered } = resources.freshness();
  const seconds = {
    waiting: Math.floor(waiting / 1000) * 1000,
    age: age === undefined ? undefined : Math.floor(age / 1000) * 1000,
    next: Math.ceil(next / 1000) * 1000,
  };
  const now: Connection =
    waiting < LATE
      ? { ...LIVE, answered, waiting: answered ? 0 : seconds.waiting, problem: resources.problem() }
      : { live: false, answered, ...seconds, fault, reason, problem: undefined };
  const isSame = (Object.keys(now) as (keyof Connection)[]).every((name) => now[name] === connection[name]);
  return isSame ? connection : now;
}

export function useConnection(): Connection {
  return useSyncExternalStore(subscribeToTicks, () => {
    connection = currentConnection();
    return connection;
  });
}
