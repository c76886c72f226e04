// Says why controls are missing.
import { type Action, useRights } from "../data/rights";
import { Prose } from "./prose";

/** Without a cluster, the controls of any one cluster count. */
export function ReadOnly({ action, cluster }: { action: Action; cluster: string | null }) {
  const { may, maySomewhere, why, known } = useRights();
  const isAllowed = cluster === null ? maySomewhere(action) : may(action, cluster);
  return known && !isAllowed ? (
    <span className="why">
      <Prose text={`Read-only. ${why(action)}`} />
    </span>
  ) : null;
}
