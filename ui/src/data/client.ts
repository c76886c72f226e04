// Requests to the API of the server that this page comes from.
import { serverClock } from "./clock";
import { onMonitor } from "./root";

const TIMEOUT = 10_000;

/** An answer of the API that is not a success. */
export class Problem extends Error {
  constructor(
    readonly status: number,
    detail: string,
    readonly errors: string[] = [],
  ) {
    super(detail);
  }
}

async function problemOf(response: Response): Promise<Problem> {
  const body = await response.json().catch(() => ({}));
  return new Problem(response.status, body.detail ?? `${response.status} ${response.statusText}`, body.errors ?? []);
}

/** Also learns the server's time. Fails with a TypeError or a DOMException if there is no answer. */
export async function send(path: string, init: RequestInit = {}): Promise<Response> {
  const sent = Date.now();
  const response = await fetch(onMonitor(path), { cache: "no-store", signal: AbortSignal.timeout(TIMEOUT), ...init });
  serverClock.learn(response.headers.get("date"), sent, Date.now());
  return response;
}

/** The JSON of a successful answer. */
export async function read<T>(response: Response): Promise<T> {
  if (!response.ok) throw await problemOf(response);
  return response.json();
}

/** Sends a change. Fails with a message for the user: what the server did not accept, or that it did not answer. */
export async function change<T>(
  method: "POST" | "PATCH" | "DELETE",
  path: string,
  body?: unknown,
  timeout = TIMEOUT,
): Promise<T> {
  const response = await send(path, {
    method,
    signal: AbortSignal.timeout(timeout),
    ...(body === undefined ? {} : { body: JSON.stringify(body), headers: { "Content-Type": "application/json" } }),
  }).catch(() => {
    throw new Error("etcd-monitor did not respond. Check whether the change was applied before you try again.");
  });
  return read(response);
}

/** Null is left out; an empty text is sent. */
export function query(path: string, parameters: Record<string, string | number | null | undefined>): string {
  const search = new URLSearchParams();
  for (const [name, value] of Object.entries(parameters)) {
    if (value !== null && value !== undefined) search.set(name, String(value));
  }
  // Times stay readable in links.
  const text = search.toString().replaceAll("%3A", ":");
  return text ? `${path}?${text}` : path;
}
