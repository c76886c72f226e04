// The rows of the history of writes, each with a heat strip.
import { useMemo, useState } from "react";
import { address } from "../../address";
import { Axis } from "../../charts/axis";
import { HeatStrip } from "../../charts/heat_strip";
import type { Range } from "../../charts/scale";
import { query } from "../../data/client";
import { useRights } from "../../data/rights";
import type { WriteHistory } from "../../data/types";
import { type Measure, periodOf, rateAt, rowsIn, stripsOf, type WriteRow } from "../../judge/writes";
import { minute, span } from "../../text/time";
import { rate, size, UNKNOWN } from "../../text/units";
import { Fold } from "../fold";
import { Link } from "../link";
import { Name } from "../name";

const FIRST_ROWS = 6;
// A name may take two lines.
const NAME_ROOM = 80;
const WRITER_ROOM = 44;

function rateText(value: number | null, measure: Measure): string {
  if (measure === "writes") return rate(value);
  return value !== null && value > 0 && value < 1 ? "< 1 B" : size(value);
}

interface NameProps {
  row: WriteRow;
  /** Null: the user may not browse keys. */
  keysPage: string | null;
  open: boolean;
  onToggle: () => void;
}

function RowName({ row, keysPage, open, onToggle }: NameProps) {
  const name = (
    <bdi>
      <Name text={row.name} room={NAME_ROOM} />
    </bdi>
  );
  return (
    <th scope="row">
      {row.details.length > 0 && (
        <Fold open={open} onToggle={onToggle}>
          <span className="hidden">Details of {row.name}</span>
        </Fold>
      )}
      {row.kind && <span className="muted">{row.kind} </span>}
      {keysPage && row.prefix ? (
        <Link href={query(keysPage, { prefix: row.prefix })} data-row>
          {name}
        </Link>
      ) : (
        name
      )}
    </th>
  );
}

interface Props {
  cluster: string;
  /** For the strips. */
  whole: WriteHistory;
  /** For the figures; undefined: they are those of the whole range. */
  period: WriteHistory | undefined;
  measure: Measure;
  range: Range;
  cursor: number | null;
  picked: Range | null;
  now: number;
}

export function WriteTable({ cluster, whole, period, measure, range, cursor, picked, now }: Props) {
  const shown = period ?? whole;
  const rows = useMemo(() => rowsIn(whole, period, measure), [whole, period, measure]);
  const strips = useMemo(() => stripsOf(whole, period, measure), [whole, period, measure]);
  const [showsAll, setShowsAll] = useState(false);
  const [unfolded, setUnfolded] = useState<ReadonlyMap<string, boolean>>(new Map());
  const keysPage = useRights().may("keys", cluster) ? address(cluster, "keys") : null;
  const isOpen = (row: WriteRow) => unfolded.get(row.id) ?? row === rows[0];
  const groups = showsAll ? rows : rows.slice(0, FIRST_ROWS);
  // Only Kubernetes records the writer.
  const hasWriters = whole.groups.some(({ resource }) => resource !== null);
  const at = picked ? null : cursor;
  const before = shown.before && periodOf(shown.before);
  return (
    <>
      <table className="write-table">
        <thead>
          <tr>
            <th>{hasWriters ? "Resource or prefix" : "Prefix"}</th>
            <th>
              <span className="hidden">Over time</span>
              <Axis range={range} />
            </th>
            <th className="num">
              {measure === "bytes" ? "Data/s" : "Writes/s"}
              {at !== null && ` at ${minute(at)}`}
            </th>
            <th className="num" title={before ? span(before.from, before.to, now) : undefined}>
              Before
            </th>
            {hasWriters && <th>Mostly by</th>}
          </tr>
        </thead>
        <tbody>
          {groups
            .flatMap((group) => (isOpen(group) ? [group, ...group.details] : [group]))
            .map((row) => {
              const steps = strips.get(row.id) ?? [];
              const toggle = () => setUnfolded(new Map(unfolded).set(row.id, !isOpen(row)));
              return (
                <tr key={row.id} className={row.kind ? "detail" : undefined}>
                  <RowName row={row} keysPage={keysPage} open={isOpen(row)} onToggle={toggle} />
                  <td>
                    <HeatStrip cells={steps} {...{ range, cursor, picked }} />
                  </td>
                  <td className="num">{rateText(at === null ? row.rate : rateAt(steps, at), measure)}</td>
                  <td className="num">{rateText(row.before, measure)}</td>
                  {hasWriters && (
                    <td className={row.writer ? "writer" : "writer none"}>
                      <bdi>{row.writer ? <Name text={row.writer} room={WRITER_ROOM} /> : UNKNOWN}</bdi>
                    </td>
                  )}
                </tr>
              );
            })}
        </tbody>
      </table>
      {groups.length < rows.length && (
        <button type="button" className="plain" onClick={() => setShowsAll(true)}>
          Show {rows.length - groups.length} more
        </button>
      )}
    </>
  );
}
