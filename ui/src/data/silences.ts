// Silences, and what they mute now.
import { notNotifiedOf } from "../judge/severity";
import { activeOn, silencedText } from "../judge/silence";
import { useAlerts } from "./cluster";
import { MINUTE, useNow, useResource } from "./page";
import type { Silence, Silences } from "./types";

export const useSilences = () => useResource<Silences>("/api/v1/silences", { every: 30_000, topics: [] });

export const useActiveSilences = (cluster: string): Silence[] => activeOn(cluster, useSilences().data?.silences ?? []);

/** "Silenced by ann until 15:05" for an incident, or without one for all alerts of the cluster; else undefined. */
export function useSilenced(cluster: string, incident?: string): string | undefined {
  const silences = useActiveSilences(cluster);
  const alerts = useAlerts(silences.length > 0 ? cluster : null).data?.alerts ?? [];
  const own = alerts.filter((alert) => incident === undefined || (alert.incident_id ?? alert.id) === incident);
  return silencedText(own, silences, useNow(MINUTE));
}

/** Why nobody was notified of an open incident. Undefined if someone was. */
export function useNotNotified(cluster: string, incident: string): string | undefined {
  return notNotifiedOf(useAlerts(cluster).data?.alerts.filter((alert) => alert.incident_id === incident) ?? []);
}
