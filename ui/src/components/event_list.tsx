// What happened: time, sign, text.
import { memo } from "react";
import { alertAddress } from "../address";
import type { Alert, Event } from "../data/types";
import { type Row, rowsOf } from "../judge/events";
import { Link } from "./link";
import { Moment } from "./moment";
import { Prose } from "./prose";
import { Sign } from "./sign";

export const EventList = memo(function EventList({
  events,
  now,
  limit,
  empty,
  withCluster = false,
  isOver = false,
  ended,
}: {
  events: readonly Event[];
  now: number;
  limit?: number;
  empty: string;
  withCluster?: boolean;
  /** All problems have ended, so their events are grey. */
  isOver?: boolean;
  /** As for `rowsOf`. */
  ended?: readonly Alert[];
}) {
  const rows = rowsOf(events, ended).slice(0, limit);
  if (rows.length === 0) return <p className="second">{empty}</p>;
  const isGrey = ({ tone, isPast }: Row) => isPast || (isOver && tone !== "ok");
  return (
    <ol className="tape">
      {rows.map((row) => (
        <li key={row.key} className={isGrey(row) ? "second" : undefined}>
          <Moment at={row.at} now={now} />
          <Sign tone={isGrey(row) ? "info" : row.tone} />
          <span title={row.isPast ? row.logged : undefined}>
            {withCluster && row.cluster !== null && <b>{row.cluster}: </b>}
            {row.alert ? (
              <Link className="quiet" href={alertAddress(row.alert)} data-row>
                <Prose text={row.text} />
              </Link>
            ) : (
              <Prose text={row.text} />
            )}
          </span>
        </li>
      ))}
    </ol>
  );
});
