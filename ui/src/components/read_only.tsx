// Says why controls are missing.
import { type Action, useRights } from "../data/rights";

export function ReadOnly({ action, cluster }: { action: Action; cluster: string | null }) {
  const { may, why, known } = useRights();
  return known && !may(action, cluster) ? <span className="why">Read-only. {why(action)}</span> : null;
}
