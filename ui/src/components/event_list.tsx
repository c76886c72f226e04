// What happened: time, sign, text.
import { memo } from "react";
import { alertAddress } from "../address";
import type { Event } from "../data/types";
import { rowsOf } from "../judge/events";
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
}: {
  events: readonly Event[];
  now: number;
  limit?: number;
  empty: string;
  withCluster?: boolean;
}) {
  const rows = rowsOf(events).slice(0, limit);
  if (rows.length === 0) return <p className="second">{empty}</p>;
  return (
    <ol className="tape">
      {rows.map((row) => (
        <li key={row.key}>
          <Moment at={row.at} now={now} />
          <Sign tone={row.tone} />
          <span>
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
