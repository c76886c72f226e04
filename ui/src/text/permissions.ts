// What a user may do, in one line.
import type { Me } from "../data/types";

/** "read; alert on payments-eu, payments-us". Those without a cluster apply to all. */
export function permissionsText({ may, clusters }: Pick<Me, "may" | "clusters">): string {
  const places = new Map<string, string[]>();
  for (const cluster of clusters) {
    const more = cluster.may.filter((action) => !may.includes(action)).join(", ");
    if (more) places.set(more, [...(places.get(more) ?? []), cluster.name]);
  }
  const limited = [...places].map(([actions, names]) => `${actions} on ${names.join(", ")}`);
  return [may.join(", "), ...limited].filter(Boolean).join("; ") || "none";
}
