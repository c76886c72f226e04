// One level of the keys: how much each prefix or key takes, how fast it grows, and how often it is written.
import { useState } from "react";
import { setParameters, useView, withParameters } from "../../address";
import { Link } from "../../components/link";
import { Name } from "../../components/name";
import { Rows } from "../../components/rows";
import type { WriteHistory } from "../../data/types";
import { growthText, type Order, type PrefixRow, type PrefixUse, sorted, withWrites } from "../../judge/prefixes";
import { printable } from "../../text/names";
import { integer, percent, rate, size } from "../../text/units";
import { KeyButton, type KeyName, NAME_ROOM, Value } from "./value";

/** Null: the top level. An empty prefix is all keys, as etcd has them now. */
export const prefixAddress = (prefix: string | null) => withParameters({ prefix, list: null });
const listAddress = (prefix: string) => withParameters({ prefix, list: "" });

const COLUMNS: { order: Order; text: string; title?: string }[] = [
  { order: "size", text: "Size" },
  { order: "keys", text: "Keys" },
  { order: "growth", text: "Daily growth", title: "Average of up to 7 days" },
  { order: "writes", text: "Writes/s", title: "Estimated average in the range of “Writes over time”" },
];

interface NameProps {
  row: PrefixRow;
  under: string;
  mayRead: boolean;
  onOpen: (key: KeyName) => void;
}

function RowName({ row, under, mayRead, onOpen }: NameProps) {
  const { key, prefix, isNamed } = row;
  if (key) return <KeyButton name={row.name} onOpen={() => onOpen(key)} />;
  const text = <Name text={printable(row.name)} room={NAME_ROOM} />;
  const name = isNamed ? <code>{text}</code> : text;
  if (!mayRead) return name;
  // A URL cannot name a prefix that is not UTF-8, so its keys are found in the list of the level above.
  const href = prefix !== null ? prefixAddress(prefix) : isNamed ? listAddress(under) : prefixAddress(under);
  return (
    <Link href={href} data-row>
      <b>{name}</b>
    </Link>
  );
}

interface Props {
  cluster: string;
  use: PrefixUse;
  /** A prefix can be read from etcd. */
  mayRead: boolean;
  isOutdated: boolean;
  writes: WriteHistory | undefined;
}

export function PrefixTable({ cluster, use, mayRead, isOutdated, writes }: Props) {
  const chosen = useView().parameters.get("sort");
  const [open, setOpen] = useState<KeyName>();
  const grows = use.rows.some((row) => row.growth !== null);
  const columns = COLUMNS.filter(({ order }) => order !== "growth" || grows);
  const order = columns.find((each) => each.order === chosen)?.order ?? "size";
  const rows = sorted(withWrites(use.rows, writes), order).flatMap((row) => [row, ...row.parts]);
  const largest = Math.max(1, ...rows.map((row) => row.bytes));
  const unlisted = use.isLive ? use.keys - use.rows.reduce((sum, row) => sum + row.keys, 0) : 0;
  return (
    <>
      <table className={isOutdated ? "prefix-table outdated" : "prefix-table"}>
        <thead>
          <tr>
            <th>Name</th>
            <th className="share" />
            <th className="num percent">Share</th>
            {columns.map((each) => (
              <th
                key={each.order}
                className={`num by-${each.order}`}
                aria-sort={each.order === order ? "descending" : "none"}
              >
                <button type="button" title={each.title} onClick={() => setParameters({ sort: each.order }, true)}>
                  {each.text}
                </button>
              </th>
            ))}
          </tr>
        </thead>
        <Rows rows={rows} columns={3 + columns.length} height={33} keyOf={(row) => row.id}>
          {(row) => (
            <tr className={row.isPart ? "part" : undefined}>
              <td className="wrap">
                <RowName row={row} under={use.under} mayRead={mayRead} onOpen={setOpen} />
                {row.isRemainder && <span className="muted"> other keys</span>}
              </td>
              <td className="share">
                <svg className="bars" width="100%" height={10} aria-hidden="true">
                  <rect className="value" width={`${(100 * row.bytes) / largest}%`} height={10} />
                </svg>
              </td>
              <td className="num percent muted">{percent(row.bytes, use.bytes)}</td>
              <td className="num">{size(row.bytes)}</td>
              <td className="num by-keys">{row.key ? "" : integer(row.keys)}</td>
              {grows && <td className="num by-growth">{growthText(row.growth)}</td>}
              {/* The writes are sampled, so a rare one may be missed. */}
              <td className="num by-writes">
                {row.writes === 0 ? <span className="muted">none seen</span> : rate(row.writes)}
              </td>
            </tr>
          )}
        </Rows>
      </table>
      {unlisted > 0 && (
        <p className="section">
          These are the {use.rows.length} largest. <Link href={listAddress(use.under)}>List all keys by name</Link>
        </p>
      )}
      {open && <Value cluster={cluster} of={open} onClose={() => setOpen(undefined)} />}
    </>
  );
}
