// On pages whose state counts only warnings and critical alerts: how many other alerts are firing.
import { address } from "../address";
import type { Alert } from "../data/types";
import { informationalOf } from "../judge/severity";
import { count } from "../text/units";
import { Link } from "./link";

/** `cluster`: null for all clusters. */
export function InfoAlerts({ cluster, alerts = [] }: { cluster: string | null; alerts: readonly Alert[] | undefined }) {
  const hidden = informationalOf(alerts).length;
  if (hidden === 0) return null;
  return (
    <p className="note page-note">
      <Link href={`${address(cluster, "alerts")}?info=1`}>{count(hidden, "informational alert")}</Link>{" "}
      {hidden === 1 ? "is" : "are"} firing.
    </p>
  );
}
