// Incidents of the API: the list, and one with its timeline.
import { useRef } from "react";
import { query } from "./client";
import { useResource } from "./page";
import type { Resource } from "./resources";
import type { IncidentStory, Incidents } from "./types";

// A note of another person is no alert, so the page is also requested now and then.
const STORY = { every: 10_000, topics: ["alert", "event"] } as const;
const SUMMARY = { ...STORY, every: 30_000 } as const;
// When a problem ends, the status changes, but its alerts do not.
const LIST = { every: 15_000, topics: ["alert", "status"] } as const;

const pathOf = (id: string | null) => (id === null ? null : `/api/v1/incidents/${encodeURIComponent(id)}`);

export const useIncident = (id: string | null): Resource<IncidentStory> =>
  useResource<IncidentStory>(pathOf(id), STORY);

/** For pages that do not show its notes. */
export const useIncidentSummary = (id: string | null): Resource<IncidentStory> =>
  useResource<IncidentStory>(pathOf(id), SUMMARY);

/** The open incidents of all clusters, except informational ones. */
export const useOpenIncidents = (): Resource<Incidents> =>
  useResource<Incidents>("/api/v1/incidents?state=open&severity=warning", {
    every: 30_000,
    topics: ["alert", "event"],
  });

/** While a new search is under way, the answer to the last one stays. */
export function useIncidents(parameters: Record<string, string | number | null>): Resource<Incidents> {
  const answer = useResource<Incidents>(query("/api/v1/incidents", parameters), LIST);
  const last = useRef<Incidents>();
  if (answer.data) last.current = answer.data;
  return answer.data || answer.problem ? answer : { data: last.current, problem: undefined };
}
