// Planned work: the list, one of them, and what a new one would do.
import { useEffect, useState } from "react";
import { change, query } from "./client";
import { useStatus } from "./cluster";
import { resources, useResource } from "./page";
import type { Maintenance, MaintenancePlan } from "./types";

const PATH = "/api/v1/maintenance";
const LIVE = { every: 5000, topics: ["status", "event"] } as const;

export const useMaintenanceList = (cluster: string | null) =>
  useResource<{ maintenance: Maintenance[] }>(query(PATH, { cluster }), LIVE);
export const useMaintenance = (id: string | null) =>
  useResource<Maintenance>(id === null ? null : `${PATH}/${encodeURIComponent(id)}`, LIVE);

/** It was ended before its start. */
export const isCancelled = ({ starts_at: start, ended_at: end }: Maintenance) =>
  end !== null && Date.parse(end) < Date.parse(start);

export interface NewMaintenance {
  cluster: string;
  /** Ids in hex; undefined: all. */
  members?: string[];
  /** Either this or `until`. */
  for?: string;
  until?: string;
  starts_at?: string;
  reason?: string;
  by?: string;
}

export interface PlanAnswer {
  plan: MaintenancePlan | undefined;
  problem: Error | undefined;
}

/** The effect of a maintenance before it starts, kept up to date; null: it is not asked for. */
export function useMaintenancePlan(wanted: NewMaintenance | null): PlanAnswer {
  const [answer, setAnswer] = useState<PlanAnswer>({ plan: undefined, problem: undefined });
  const key = JSON.stringify(wanted);
  // After a new headline, the plan is requested at once.
  const headline = useStatus(wanted?.cluster ?? null).data?.headline.text;
  useEffect(() => {
    if (key === "null") return;
    let shown = true;
    let timer: ReturnType<typeof setTimeout>;
    const ask = async () => {
      const next = await change<MaintenancePlan>("POST", `${PATH}?dry_run=true`, JSON.parse(key)).then(
        (plan) => ({ plan, problem: undefined }),
        (problem) => ({ plan: undefined, problem }),
      );
      if (!shown) return;
      setAnswer(next);
      timer = setTimeout(ask, LIVE.every);
    };
    ask();
    return () => {
      shown = false;
      clearTimeout(timer);
    };
  }, [key, headline]);
  return answer;
}

async function changed<T>(answer: Promise<T>): Promise<T> {
  try {
    return await answer;
  } finally {
    // Also the headline and the alerts.
    resources.refresh("/api/v1/");
  }
}

export const startMaintenance = (wanted: NewMaintenance) => changed(change<Maintenance>("POST", PATH, wanted));
export const endMaintenance = (id: string) => changed(change("DELETE", `${PATH}/${encodeURIComponent(id)}`));
export const moveEnd = (id: string, until: number) =>
  changed(change("PATCH", `${PATH}/${encodeURIComponent(id)}`, { until: new Date(until).toISOString() }));
