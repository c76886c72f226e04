// The event stream: it reports changes at once, and lists the alerts of all clusters. A tab without one polls.
import { useSyncExternalStore } from "react";
import { serverClock } from "./clock";
import { followRows, noteRow, updateClusters } from "./cluster";
import { resources } from "./page";
import { LATE, type Resource } from "./resources";
import { onMonitor } from "./root";
import { type Claim, StreamTurn } from "./tabs";
import type { Alert, Alerts, ClusterSummary } from "./types";

const REOPEN_AFTER = 10_000;
const BATCH = 50;
const FIRST_CONTENT = 1500;
const ALL_ALERTS = "/api/v1/alerts";
const POLLED = { every: 4000 } as const;

/** The alerts are as they were at `at`, by the clock of the server. */
export class Interruption extends Error {
  constructor(readonly at: number) {
    super("the event stream is interrupted");
  }
}

/** Pending and firing alerts of all clusters, from the messages of the stream. */
export class AlertBook {
  private known = new Map<string, Alert>();
  /** The messages between the connect and `ready`. */
  private incoming: { what: string; alert: Alert }[] | undefined;
  private resource: Resource<Alert[]> = { data: undefined, problem: undefined };
  private changed = false;

  connected(): void {
    this.incoming = [];
  }

  /** False: it belongs to the state that `ready` completes. */
  add(message: { what: string; alert: Alert }): boolean {
    if (this.incoming) this.incoming.push(message);
    else this.apply(message);
    return this.incoming === undefined;
  }

  /** Not resumed: the messages before were the whole state. */
  ready(resumed: boolean): void {
    if (!resumed) this.known = new Map();
    for (const message of this.incoming ?? []) this.apply(message);
    this.incoming = undefined;
    this.resource = { data: undefined, problem: undefined };
    this.changed = true;
  }

  /** The whole state, from a request instead of the stream. */
  replace(alerts: readonly Alert[]): void {
    this.incoming = alerts.map((alert) => ({ what: alert.state, alert }));
    this.ready(false);
  }

  failed(problem: Error): void {
    this.resource = { data: this.all().data, problem };
  }

  /** The same object until something changes. */
  all(): Resource<Alert[]> {
    if (this.changed) this.resource = { ...this.resource, data: [...this.known.values()] };
    this.changed = false;
    return this.resource;
  }

  private apply({ what, alert }: { what: string; alert: Alert }): void {
    if (what === "resolved") this.known.delete(alert.id);
    else this.known.set(alert.id, alert);
    this.changed = true;
  }
}

const book = new AlertBook();
const listeners = new Set<() => void>();
let mode: "stream" | "poll" | "hidden" | undefined;
let stopPolling: (() => void) | undefined;
let source: EventSource | undefined;
let reopen: ReturnType<typeof setTimeout> | undefined;
let failing: ReturnType<typeof setTimeout> | undefined;
let pending: ReturnType<typeof setTimeout> | undefined;

function notify(): void {
  clearTimeout(pending);
  pending = undefined;
  for (const listener of listeners) listener();
}

/** Thousands of alerts may change at once. */
function notifySoon(): void {
  pending ??= setTimeout(notify, BATCH);
}

// Rows of the start page that arrived since it was drawn.
const rows = new Map<string, ClusterSummary>();

function showRow({ view_version: _, ...row }: ClusterSummary & { view_version: number }): void {
  if (rows.size === 0)
    setTimeout(() => {
      updateClusters(rows);
      rows.clear();
    }, BATCH);
  rows.set(row.name, row);
}

function open(): void {
  close();
  const stream = new EventSource(onMonitor("/api/v1/stream"));
  source = stream;
  stream.onopen = () => book.connected();
  stream.addEventListener("status", (message) => {
    const row = JSON.parse(message.data);
    showRow(row);
    noteRow(row);
    resources.touch("status", row.name);
  });
  stream.addEventListener("event", (message) => resources.touch("event", JSON.parse(message.data).cluster));
  stream.addEventListener("refresh", (message) => resources.touch(null, JSON.parse(message.data).cluster));
  stream.addEventListener("alert", (message) => {
    const change = JSON.parse(message.data);
    if (!book.add(change)) return;
    resources.touch("alert", change.alert.cluster);
    notifySoon();
  });
  stream.addEventListener("ready", (message) => {
    const { resumed } = JSON.parse(message.data);
    // Messages were missed. On the first connection, the pages are new, and the charts would have to wait for them.
    if (!resumed && book.all().data) resources.touch(null, null);
    book.ready(resumed);
    resources.setStreamed(true);
    clearTimeout(failing);
    failing = undefined;
    notify();
  });
  stream.onerror = () => {
    // The server ends each stream now and then, and the browser connects again.
    const at = serverClock.now();
    failing ??= setTimeout(() => {
      book.failed(new Interruption(at));
      resources.setStreamed(false);
      notify();
    }, LATE);
    // The browser reconnects by itself, unless the server refused.
    if (stream.readyState === EventSource.CLOSED) reopen = setTimeout(open, REOPEN_AFTER);
  };
}

function close(): void {
  clearTimeout(reopen);
  source?.close();
  source = undefined;
}

/** Requests all that the screen shows again, now. */
export function tryAgain(): void {
  resources.refresh();
  if (mode === "stream" && book.all().problem) open();
}

/** Thousands of alerts must not delay the first content of the page. */
function openAfterContent(): void {
  reopen = setTimeout(open, FIRST_CONTENT);
  resources.onFirstAnswer = () => {
    if (source || mode !== "stream") return;
    clearTimeout(reopen);
    reopen = setTimeout(open, BATCH);
  };
}

function poll(): void {
  const show = () => {
    const { data, problem } = resources.get(ALL_ALERTS) as Resource<Alerts>;
    if (problem) book.failed(problem);
    else if (data) book.replace(data.alerts);
    notify();
  };
  resources.setStreamed(false);
  stopPolling = resources.subscribe(ALL_ALERTS, POLLED, show);
  // The last answer may be kept, and an equal one is not reported.
  show();
}

function setMode(next: typeof mode): void {
  if (next === mode) return;
  const isFirst = mode === undefined;
  mode = next;
  close();
  clearTimeout(failing);
  failing = undefined;
  stopPolling?.();
  stopPolling = undefined;
  if (mode === "poll") poll();
  if (mode === "stream") (isFirst ? openAfterContent : open)();
}

/** Keeps the page up to date: with the stream if it is this tab's turn, and otherwise by polling. */
export function followChanges(): () => void {
  // Unlike navigator.locks, it also works over plain HTTP.
  const tabs = new BroadcastChannel("etcd-monitor:stream");
  const turn = new StreamTurn((claim) => tabs.postMessage(claim));
  const follow = () => setMode(document.hidden ? "hidden" : turn.isMine ? "stream" : "poll");
  const claim = () => {
    turn.want(!document.hidden);
    follow();
  };
  const followVisibility = () => {
    resources.setHidden(document.hidden);
    claim();
  };
  tabs.onmessage = ({ data }: MessageEvent<Claim>) => {
    turn.hear(data);
    follow();
  };
  // Closing a tab also hides it.
  document.addEventListener("visibilitychange", followVisibility);
  addEventListener("focus", claim);
  followVisibility();
  const stopFollowingRows = followRows();
  return () => {
    stopFollowingRows();
    document.removeEventListener("visibilitychange", followVisibility);
    removeEventListener("focus", claim);
    turn.want(false);
    tabs.close();
    setMode(undefined);
  };
}

/** Without the alerts, nothing may look well. */
export function useAlertsAreKnown(): boolean {
  const { data, problem } = useAllAlerts();
  return data !== undefined && !problem;
}

export function useAllAlerts(): Resource<Alert[]> {
  return useSyncExternalStore(
    (listener) => {
      listeners.add(listener);
      return () => listeners.delete(listener);
    },
    () => book.all(),
  );
}
