// The number of open incidents, in the colour of the worst.
import { useClusters } from "../data/cluster";
import type { Alert } from "../data/types";
import { countIncidents } from "../judge/incidents";
import { count } from "../text/units";

/** `alerts`: those that fire; undefined if they are not known yet. */
export function IncidentCount({ alerts, isOld }: { alerts: readonly Alert[] | undefined; isOld: boolean }) {
  const clusters = useClusters().data?.clusters ?? [];
  if (isOld) {
    return (
      <span className="count unknown" title="The incidents could not be loaded">
        ?
      </span>
    );
  }
  const number = countIncidents(alerts ?? [], clusters);
  if (number === 0) return null;
  // The stream also has the alerts of problems that have ended.
  const worstOf = (alert: Alert) =>
    clusters.find(({ name }) => name === alert.cluster)?.open_incidents ?? { worst: alert.severity };
  const isCritical = alerts?.some((alert) => worstOf(alert).worst === "critical");
  return (
    <span className={`count ${isCritical ? "crit" : "warn"}`} title={`${count(number, "open incident")}`}>
      {number}
    </span>
  );
}
