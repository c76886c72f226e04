// The name of a rule is an identifier, so it is a tag beside a sentence and never a word in one.
import { alertAddress } from "../address";
import type { Alert } from "../data/types";
import { Link } from "./link";

interface Props {
  alert: Pick<Alert, "id" | "rule">;
  /** The keys j and k stop here. */
  isRow?: boolean;
}

export const RuleTag = ({ alert, isRow }: Props) => (
  <Link className="chip" href={alertAddress(alert.id)} data-row={isRow}>
    {alert.rule}
  </Link>
);
