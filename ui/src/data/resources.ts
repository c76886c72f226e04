// Pages of the API that are on the screen: each is requested again and again while a component uses it.
import { Problem, read, send } from "./client";
import { reuse } from "./reuse";

export type Topic = "status" | "alert" | "event";

export interface Options {
  /** Milliseconds between two requests; 0: only once, and when its topic changes. */
  every?: number;
  /**
   * The page is requested again after such a message of the event stream or a `refresh`, and more often while there is
   * no stream.
   */
  topics?: readonly Topic[];
  /** The screen is out of date if this page is. */
  vital?: boolean;
  /** The headline needs it, so it does not wait for others. */
  urgent?: boolean;
  /** After a change, the answers of all such pages are shown at once, so that they cannot contradict each other. */
  together?: boolean;
  /** The public part of the page is enough. */
  isPublic?: boolean;
  /** For an answer that may take several requests. */
  send?: (path: string) => Promise<Response>;
}

export interface Resource<T> {
  /** Undefined: not known yet, or it cannot be read. */
  data: T | undefined;
  /** Why there is no newer data. */
  problem: Error | undefined;
}

interface Entry {
  path: string;
  /** Null: the page is about all clusters, or its path does not say. */
  cluster: string | null;
  options: Options;
  resource: Resource<unknown>;
  listeners: Set<() => void>;
  etag: string | null;
  sent: number;
  /** When the request of the newest good answer was sent. */
  good: number | undefined;
  /** When the newest good answer arrived that was not late. */
  prompt: number;
  /** How long the newest good answer took. */
  took: number;
  /** When the page came onto the screen. */
  shown: number;
  failures: number;
  timer: ReturnType<typeof setTimeout> | undefined;
  due: number;
  loading: boolean;
  /** Something changed while the page was loading. */
  again: boolean;
  /** A change has made the answer on the screen outdated. */
  outdated: boolean;
  /** The newest answer, while it waits for those of other pages. */
  held: Resource<unknown> | undefined;
}

const RETRIES = [1000, 2000, 4000, 10_000];
const HIDDEN_INTERVAL = 15_000;
const INTERVAL_WITHOUT_STREAM = 4000;
const MIN_INTERVAL = 300;
const KEPT = 10_000;
// One slow page must not hold back bad news for longer.
const MAX_HELD = 2000;
/**
 * Without a good answer for so long, or if it takes so long, the screen is out of date: a vital page is requested every
 * 3 s, and the first slow answer may take as long again.
 */
export const LATE = 6000;
// A page that comes to the foreground is out of date if it is not requested within this time.
const GRACE = 1000;
const NOTHING: Resource<unknown> = { data: undefined, problem: undefined };

// A browser has six connections to a server, and the event stream takes one. Charts must not delay the headline.
const MAX_OTHERS = 3;
const SLOW = 500;

export type Fault = "silent" | "error" | "late";

export interface Freshness {
  /** Milliseconds since the oldest vital page was good; undefined: it never was. */
  age: number | undefined;
  /** Milliseconds without a good answer, also if there never was one. */
  waiting: number;
  /** Milliseconds until the next request. */
  next: number;
  fault: Fault;
  /** Of an error. */
  reason: string | undefined;
  /** A vital page was read at least once. */
  answered: boolean;
}

export const NO_ANSWER = new Error("etcd-monitor did not respond");

/** The same request can succeed later. */
const isTemporary = (error: unknown) => !(error instanceof Problem) || error.status >= 500 || error.status === 429;

/** The dashboard is then closed or hidden. A hidden one needs its data, or its forms would be closed. */
export const needsLogin = (error: unknown) => error instanceof Problem && error.status === 401;

export class Resources {
  private readonly entries = new Map<string, Entry>();
  private hidden = false;
  /** Requests of pages that are not vital: under way, and waiting for their turn. */
  private running = 0;
  private readonly waiting: (() => void)[] = [];
  /** How long the newest answer of a vital page took. */
  private took = 0;
  private answered = false;
  private streamed = false;
  private holding: ReturnType<typeof setTimeout> | undefined;
  /** Called once, when the first vital page is on the screen. */
  onFirstAnswer = (): void => {};

  constructor(
    private readonly now: () => number = () => performance.now(),
    private readonly refused: (status: number) => void = () => {},
  ) {}

  get size(): number {
    return this.entries.size;
  }

  get(path: string): Resource<unknown> {
    return this.entries.get(path)?.resource ?? NOTHING;
  }

  subscribe(path: string, options: Options, listener: () => void): () => void {
    const entry = this.entries.get(path) ?? this.add(path, options);
    entry.listeners.add(listener);
    if (entry.listeners.size === 1) this.show(entry, options);
    return () => {
      entry.listeners.delete(listener);
      if (entry.listeners.size === 0) this.hide(entry);
    };
  }

  /** Requests the pages of a topic again, soon after a change of this cluster. Null: of any topic, or any cluster. */
  touch(topic: Topic | null, cluster: string | null): void {
    for (const entry of this.entries.values()) {
      const { topics } = entry.options;
      const isAbout = entry.cluster === null || cluster === null || entry.cluster === cluster;
      if (!isAbout || !topics || (topic !== null && !topics.includes(topic))) continue;
      entry.outdated = true;
      this.schedule(entry, entry.sent + MIN_INTERVAL - this.now());
    }
  }

  /** The event stream sent a part of the page: it is shown without a request. */
  update<T>(path: string, change: (data: T) => T): void {
    const entry = this.entries.get(path);
    if (entry?.resource.data === undefined) return;
    // An answer that is under way may be older.
    if (entry.loading) entry.again = true;
    this.set(entry, { ...entry.resource, data: reuse(entry.resource.data, change(entry.resource.data as T)) });
  }

  /** Requests the pages whose path begins so, or all, now. */
  refresh(prefix = ""): void {
    for (const entry of this.entries.values()) if (entry.path.startsWith(prefix)) this.schedule(entry, 0);
  }

  setHidden(hidden: boolean): void {
    this.hidden = hidden;
    if (hidden) return;
    for (const entry of this.entries.values()) entry.shown = this.now() - LATE + GRACE;
    this.refresh();
  }

  /** Whether the event stream reports changes. */
  setStreamed(streamed: boolean): void {
    if (this.streamed && !streamed) this.refresh();
    this.streamed = streamed;
  }

  freshness(): Freshness {
    const now = this.now();
    const { answered } = this;
    const result: Freshness = { age: 0, waiting: 0, next: 0, fault: "silent", reason: undefined, answered };
    for (const entry of this.entries.values()) {
      if (!entry.options.vital || entry.listeners.size === 0) continue;
      const waiting = now - Math.max(entry.prompt, entry.shown);
      if (waiting < result.waiting) continue;
      result.waiting = waiting;
      result.age = entry.good === undefined ? undefined : now - entry.good;
      result.next = Math.max(0, entry.due - now);
      const { problem } = entry.resource;
      result.reason = problem instanceof Problem ? problem.message : undefined;
      result.fault =
        result.reason !== undefined ? "error" : entry.took > LATE && entry.failures === 0 ? "late" : "silent";
    }
    return result;
  }

  /** Why a part of the screen is missing or old. Vital pages are reported by freshness(). */
  problem(): Error | undefined {
    for (const { options, listeners, failures, resource } of this.entries.values()) {
      const lasts = !options.vital && listeners.size > 0 && failures > 1;
      if (lasts && resource.problem && isTemporary(resource.problem)) return resource.problem;
    }
    return undefined;
  }

  private add(path: string, options: Options): Entry {
    const entry: Entry = {
      path,
      cluster: new URLSearchParams(path.split("?")[1]).get("cluster"),
      options,
      resource: NOTHING,
      listeners: new Set(),
      etag: null,
      sent: Number.NEGATIVE_INFINITY,
      good: undefined,
      prompt: 0,
      took: 0,
      shown: 0,
      failures: 0,
      timer: undefined,
      due: 0,
      loading: false,
      again: false,
      outdated: false,
      held: undefined,
    };
    this.entries.set(path, entry);
    return entry;
  }

  private show(entry: Entry, options: Options): void {
    entry.options = options;
    entry.shown = this.now();
    if (entry.good !== undefined && this.now() - entry.good > KEPT) {
      entry.resource = NOTHING;
      entry.held = undefined;
      entry.etag = null;
    }
    this.schedule(entry, 0);
  }

  private hide(entry: Entry): void {
    clearTimeout(entry.timer);
    // The next screen often shows the same page.
    entry.timer = setTimeout(() => this.entries.delete(entry.path), KEPT);
  }

  private schedule(entry: Entry, delay: number): void {
    if (entry.listeners.size === 0) return;
    clearTimeout(entry.timer);
    entry.due = this.now() + Math.max(0, delay);
    entry.timer = setTimeout(() => this.load(entry), Math.max(0, delay));
  }

  private async load(entry: Entry): Promise<void> {
    if (entry.loading) {
      entry.again = true;
      return;
    }
    entry.loading = true;
    entry.again = false;
    const { vital, urgent = vital } = entry.options;
    if (!urgent) await this.turn();
    entry.sent = this.now();
    entry.outdated = false;
    try {
      const request = entry.options.send ?? send;
      const response = await request(entry.path, entry.etag ? { headers: { "If-None-Match": entry.etag } } : {});
      // After a session has ended, some routes answer with fewer fields than the screens need.
      if (!entry.options.isPublic && response.headers.get("etag")?.includes('"public-'))
        throw new Problem(401, "You are not logged in.");
      if (response.status !== 304) {
        const data = await read<unknown>(response);
        entry.etag = response.headers.get("etag");
        const resource = { data: reuse(entry.resource.data, data), problem: undefined };
        if (entry.options.together && entry.resource.data !== undefined) entry.held = resource;
        else this.set(entry, resource);
      } else if (entry.resource.problem && !entry.held) {
        this.set(entry, { data: entry.resource.data, problem: undefined });
      }
      entry.good = entry.sent;
      entry.took = this.now() - entry.sent;
      if (entry.took <= LATE) entry.prompt = this.now();
      if (vital) {
        this.took = entry.took;
        if (!this.answered) this.onFirstAnswer();
        this.answered = true;
        if (entry.failures > 0) this.retryUnanswered(entry);
      }
      entry.failures = 0;
    } catch (error) {
      entry.failures += 1;
      if (entry.held) this.showHeld();
      const data = isTemporary(error) || needsLogin(error) ? entry.resource.data : undefined;
      if (error instanceof Problem) {
        this.refused(error.status);
        this.set(entry, { data, problem: error });
      } else if (data === undefined || entry.failures > 1) {
        // A single lost answer does not make the data old.
        this.set(entry, { data, problem: NO_ANSWER });
      }
    }
    if (!urgent) this.passTurn();
    entry.loading = false;
    if (entry.listeners.size > 0) this.scheduleNext(entry);
    if (entry.options.together) this.showWhenComplete();
  }

  private showWhenComplete(): void {
    const isAwaited = ({ options, listeners, loading, outdated, failures }: Entry) =>
      options.together && listeners.size > 0 && failures === 0 && (loading || outdated);
    if ([...this.entries.values()].some(isAwaited)) this.holding ??= setTimeout(() => this.showHeld(), MAX_HELD);
    else this.showHeld();
  }

  private showHeld(): void {
    clearTimeout(this.holding);
    this.holding = undefined;
    for (const entry of this.entries.values()) {
      const { held } = entry;
      entry.held = undefined;
      if (held) this.set(entry, held);
    }
  }

  /** The monitor is back, so the other pages need not wait for their backoff. */
  private retryUnanswered(answered: Entry): void {
    for (const entry of this.entries.values())
      if (entry !== answered && entry.resource.problem === NO_ANSWER) this.schedule(entry, 0);
  }

  private async turn(): Promise<void> {
    if (this.running >= this.room()) await new Promise<void>((resolve) => this.waiting.push(resolve));
    else this.running += 1;
  }

  /** A slow server needs all other connections for the vital pages. */
  private room(): number {
    return this.took > SLOW ? 1 : MAX_OTHERS;
  }

  private passTurn(): void {
    this.running -= 1;
    while (this.running < this.room() && this.waiting.length > 0) {
      this.running += 1;
      this.waiting.shift()?.();
    }
  }

  private scheduleNext(entry: Entry): void {
    if (entry.again && entry.failures === 0) {
      this.schedule(entry, MIN_INTERVAL);
      return;
    }
    const retry = RETRIES[Math.min(entry.failures, RETRIES.length) - 1];
    const { every: usual = 0, topics } = entry.options;
    const every = topics && !this.streamed ? Math.min(usual, INTERVAL_WITHOUT_STREAM) : usual;
    // A request that is wrong stays wrong: it is repeated rarely.
    const wrong = entry.resource.problem !== undefined && !isTemporary(entry.resource.problem);
    const delay = wrong ? Math.max(every, 30_000) : (retry ?? every);
    if (delay === 0) return;
    const interval = this.hidden ? Math.max(delay, HIDDEN_INTERVAL) : delay;
    // The time that a slow answer took is part of the interval.
    this.schedule(entry, Math.max(MIN_INTERVAL, entry.sent + interval - this.now()));
  }

  private set(entry: Entry, resource: Resource<unknown>): void {
    if (entry.resource.data === resource.data && entry.resource.problem === resource.problem) return;
    entry.resource = resource;
    for (const listener of entry.listeners) listener();
  }
}
