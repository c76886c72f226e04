// The alert rules, with their state and settings.
import { query } from "./client";
import { useResource } from "./page";
import type { Rules } from "./types";

const LIVE = { every: 30_000, topics: ["alert"] } as const;

/** `clusters`: none, one, or all of them. */
export function useRulesOf(clusters: readonly string[]) {
  const path = query("/api/v1/rules", { cluster: clusters.length === 1 ? clusters[0] : null });
  return useResource<Rules>(clusters.length === 0 ? null : path, LIVE);
}

export const useRules = (cluster: string | null) => useRulesOf(cluster === null ? [] : [cluster]);
