// The history of writes: for the range of the charts, and for the period that is selected in it.
import { useEffect, useState } from "react";
import type { Range } from "../charts/scale";
import { query } from "./client";
import { useResource } from "./page";
import { useRights } from "./rights";
import type { WriteHistory } from "./types";

/** As the API takes them. `to` is null for the present. */
export interface Times {
  from: string;
  to: string | null;
}

// A period that has just ended still gets its last samples.
const REFRESH = { live: 15_000, past: 60_000 };
// Dragging must not send a request for each pixel.
const SETTLE = 250;

export const isoTimes = ({ from, to }: Range) => ({
  from: new Date(from).toISOString(),
  to: new Date(to).toISOString(),
});

const pathOf = (cluster: string, under: string, { from, to }: Times) =>
  query("/api/v1/writes", { cluster, from, to, under: under || null });

/** Without the permission `keys`, nothing is requested. */
export function useWrites(cluster: string, under: string, times: Times) {
  const path = useRights().may("keys", cluster) ? pathOf(cluster, under, times) : null;
  return useResource<WriteHistory>(path, { every: times.to === null ? REFRESH.live : REFRESH.past });
}

export function usePickedWrites(cluster: string, under: string, picked: Range | null) {
  const wanted = picked && picked.to > picked.from ? pathOf(cluster, under, isoTimes(picked)) : null;
  const [settled, setSettled] = useState(wanted);
  useEffect(() => {
    const timer = setTimeout(() => setSettled(wanted), wanted === null ? 0 : SETTLE);
    return () => clearTimeout(timer);
  }, [wanted]);
  return useResource<WriteHistory>(wanted && settled, { every: REFRESH.past });
}
