// The pages of the API about clusters, and how often each is requested.
import { parse } from "../text/time";
import { query } from "./client";
import { ME, resources, useRefresh, useResource } from "./page";
import type { Resource } from "./resources";
import type {
  AlertStory,
  Alerts,
  Channels,
  ClusterStatus,
  ClusterSummary,
  Configuration,
  CurrentMetrics,
  Events,
  Leader,
  Me,
  Members,
  MetricLimit,
  Monitors,
  Peers,
  Repairs,
} from "./types";

// This page is requested at this interval, which shows that the server answers; the event stream sends the rows that have
// changed, and reports when other pages have.
const HEARTBEAT = { every: 3000, vital: true } as const;
const STATE = { every: 15_000, topics: ["status", "alert", "event"], urgent: true, together: true } as const;
const CLUSTERS = "/api/v1/clusters";
const REPAIRS = "/api/v1/repairs";

interface Clusters {
  clusters: ClusterSummary[];
}

/** Shows rows that the event stream sent, by name, unless the page has newer ones. */
export function updateClusters(rows: ReadonlyMap<string, ClusterSummary>): void {
  const newest = (known: ClusterSummary) => {
    const row = rows.get(known.name);
    return row && (parse(row.timestamp) ?? 0) >= (parse(known.timestamp) ?? 0) ? row : known;
  };
  resources.update<Clusters>(CLUSTERS, ({ clusters }) => ({ clusters: clusters.map(newest) }));
}

const rowStates = new Map<string, string>();

/** Returns whether the state in this row differs from that in the cluster's last one. */
export function noteRow({ name, headline, available, alerts_firing: firing }: ClusterSummary): boolean {
  const [before, state] = [rowStates.get(name), `${headline.text} ${available} ${firing}`];
  rowStates.set(name, state);
  return before !== undefined && before !== state;
}

/** While the event stream is interrupted, the heartbeat is the first to learn of a change. */
export const followRows = () =>
  resources.subscribe(CLUSTERS, HEARTBEAT, () => {
    for (const row of (resources.get(CLUSTERS).data as Clusters | undefined)?.clusters ?? [])
      if (noteRow(row)) resources.touch("status", row.name);
  });

/** The alerts about the monitor itself have this in the place of a cluster's name. */
export const THIS_MONITOR = "etcd-monitor";

function of(page: string, cluster: string | null): string | null {
  const exists = cluster !== null && (cluster !== THIS_MONITOR || page === "alerts");
  return exists ? query(`/api/v1/${page}`, { cluster }) : null;
}

export const useClusters = () => useResource<Clusters>(CLUSTERS, HEARTBEAT);
export const useStatus = (cluster: string | null) => useResource<ClusterStatus>(of("cluster/status", cluster), STATE);
export const useMembers = (cluster: string | null) => useResource<Members>(of("cluster/members", cluster), STATE);
export const usePeers = (cluster: string | null) =>
  useResource<Peers>(of("cluster/peers", cluster), { every: 60_000, topics: ["status"] });
export const useLeader = (cluster: string | null) =>
  useResource<Leader>(of("cluster/leader", cluster), { every: 60_000, topics: ["status"] });
export const useCurrentMetrics = (cluster: string | null) =>
  useResource<CurrentMetrics>(of("metrics/current", cluster), { ...STATE, every: 10_000 });
const NO_LIMITS: readonly MetricLimit[] = [];
export const useLimits = (cluster: string): readonly MetricLimit[] =>
  useResource<{ limits: MetricLimit[] }>(of("metrics/limits", cluster), { every: 300_000 }).data?.limits ?? NO_LIMITS;
export const useAlerts = (cluster: string | null) => useResource<Alerts>(of("alerts", cluster), STATE);
export const useAlertStory = (id: string | null) =>
  useResource<AlertStory>(id === null ? null : `/api/v1/alerts/${encodeURIComponent(id)}`, {
    every: 15_000,
    topics: ["alert", "status"],
  });
/** Channels serve all clusters, so a role for some of them may not read these. */
export const useChannels = (allowed = true) =>
  useResource<Channels>(allowed ? "/api/v1/alerts/channels" : null, { every: 15_000, topics: [] });

/** A repair that runs is followed step by step. */
export function useRepairs(): Resource<Repairs> {
  const answer = useResource<Repairs>(REPAIRS, { every: 30_000, topics: ["alert", "event", "status"] });
  const isRunning = answer.data?.repairs.some((repair) => repair.state === "running") ?? false;
  useRefresh(isRunning ? REPAIRS : null, 3000);
  return answer;
}

export const useMonitors = () => useResource<Monitors>("/api/v1/monitors", { every: 20_000, topics: ["alert"] });
/** The effective configuration; only for users who may read it. */
export const useConfiguration = (allowed: boolean) =>
  useResource<Configuration>(allowed ? "/api/v1/config" : null, { every: 30_000, topics: ["event"] });
export const useMe = () => useResource<Me>(ME, { every: 300_000 });

export function useEvents(parameters: Record<string, string | number | null>) {
  return useResource<Events>(query("/api/v1/events", parameters), { every: 60_000, topics: ["event"] });
}
