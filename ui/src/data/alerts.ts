// Pending and firing alerts, with their acknowledgements, silences and notified channels.
import { useMemo, useSyncExternalStore } from "react";
import { query } from "./client";
import { useAlerts } from "./cluster";
import { resources, useResource } from "./page";
import type { Resource } from "./resources";
import { useAllAlerts } from "./stream";
import type { Alert, AlertHistory, Alerts } from "./types";

const NONE: Alert[] = [];
// Each is a request of its own.
const MAX_CLUSTERS = 30;
const OPTIONS = { every: 20_000, topics: ["alert", "status"] } as const;

/** The lists of several clusters as one source, which is the same array until one of them changes. */
class Lists {
  private readonly paths: string[];
  private parts: (Alerts | undefined)[] = [];
  private alerts: readonly Alert[] = NONE;

  constructor(clusters: readonly string[]) {
    this.paths = clusters.map((cluster) => query("/api/v1/alerts", { cluster }));
  }
  subscribe = (listener: () => void): (() => void) => {
    const ends = this.paths.map((path) => resources.subscribe(path, OPTIONS, listener));
    return () => {
      for (const end of ends) end();
    };
  };
  get = (): readonly Alert[] => {
    const parts = this.paths.map((path) => resources.get(path).data as Alerts | undefined);
    if (parts.some((part, index) => part !== this.parts[index])) {
      this.parts = parts;
      this.alerts = parts.flatMap((part) => part?.alerts ?? NONE);
    }
    return this.alerts;
  };
}

/** The clusters of the alerts, those with critical ones first. */
function clustersOf(alerts: readonly Alert[]): string[] {
  const serious = alerts.filter((alert) => alert.severity !== "info");
  const critical = serious.filter((alert) => alert.severity === "critical");
  return [...new Set([...critical, ...serious].map((alert) => alert.cluster))].slice(0, MAX_CLUSTERS);
}

/** Null: of all clusters. The event stream lists them at once, and the lists of the clusters add the details. */
export function useListedAlerts(cluster: string | null): Resource<readonly Alert[]> {
  const own = useAlerts(cluster);
  const all = useAllAlerts();
  const key = JSON.stringify(cluster === null ? clustersOf(all.data ?? NONE).sort() : []);
  const lists = useMemo(() => new Lists(JSON.parse(key)), [key]);
  const listed = useSyncExternalStore(lists.subscribe, lists.get);
  return useMemo(() => {
    if (cluster !== null) return { data: own.data?.alerts, problem: own.problem };
    const details = new Map(listed.map((alert) => [alert.id, alert]));
    const merge = (alert: Alert) => {
      const detail = details.get(alert.id);
      // The stream reports only a new state or severity, and not a new text, incident or end of the problem.
      if (detail?.state === alert.state && detail.severity === alert.severity) return detail;
      return { ...detail, ...alert, incident_id: detail?.incident_id ?? alert.incident_id };
    };
    return { data: all.data?.map(merge), problem: all.problem };
  }, [cluster, own, all, listed]);
}

const HISTORY = { every: 60_000, topics: ["alert"] } as const;

/** The alerts that only wait to resolve, and those that resolved recently. Their headlines are in the past tense. */
export function useEndedAlerts(cluster: string | null): readonly Alert[] {
  const listed = useListedAlerts(cluster).data;
  const changes = useResource<AlertHistory>(query("/api/v1/alerts/history", { cluster, limit: 100 }), HISTORY).data;
  return useMemo(
    () => [
      ...(listed ?? NONE).filter((alert) => alert.problem_ended_at),
      ...(changes?.history ?? []).flatMap(({ what, alert }) => (what === "resolved" ? alert : [])),
    ],
    [listed, changes],
  );
}
