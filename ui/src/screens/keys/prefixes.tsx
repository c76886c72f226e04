// How much each prefix takes, how fast it grows, and how often it is written.
import type { ReactNode } from "react";
import { Link } from "../../components/link";
import { Path } from "../../components/path";
import type { WriteHistory } from "../../data/types";
import type { PrefixRow, PrefixUse } from "../../judge/prefixes";
import { writesBelow } from "../../judge/writes";
import { integer, percent, rate, size, UNKNOWN } from "../../text/units";

// Narrower blocks have no room for their name.
const MIN_NAMED = 0.07;

/** The part of each prefix in the whole, as blocks side by side. */
function PrefixMap({ use }: { use: PrefixUse }) {
  let end = 0;
  const blocks = use.rows.map((each) => {
    const start = end;
    end += each.bytes / Math.max(1, use.bytes);
    return { ...each, start, share: end - start };
  });
  const largest = Math.max(...use.rows.map((each) => each.bytes));
  return (
    <svg className="prefixes" aria-hidden="true">
      {blocks.map(({ key, prefix, name, bytes, start, share }) => (
        <svg key={key} x={`${100 * start}%`} width={`${100 * share}%`} height="64" role="presentation">
          <rect className={bytes === largest ? "largest" : undefined} width="100%" height="64" />
          {share >= MIN_NAMED && (
            <>
              <text x="8" y="22">
                {prefix?.split("/").filter(Boolean).at(-1) ?? name}
              </text>
              <text x="8" y="40">
                {percent(share, 1)}
              </text>
            </>
          )}
        </svg>
      ))}
    </svg>
  );
}

/** "+31.0 MB", "−3.00 kB" */
export function growthText(bytes: number | null | undefined): string {
  if (bytes == null) return UNKNOWN;
  if (Math.abs(bytes) < 0.5) return "0";
  return `${bytes > 0 ? "+" : "−"}${size(Math.abs(bytes))}`;
}

type RowProps = Pick<Props, "use" | "canOpen" | "writes"> & { row: PrefixRow; largest: number; isPart: boolean };

function Row({ row, use, largest, canOpen, writes, isPart }: RowProps) {
  // Such a row has only the keys that the longer prefixes leave.
  const isRemainder = use.rows.some((each) => each !== row && row.prefix && each.prefix?.startsWith(row.prefix));
  const written = (row.prefix === null && row.key !== "") || isRemainder ? null : writesBelow(writes, row.key);
  return (
    <tr className={isPart ? "part" : undefined}>
      <td className="wrap">
        {row.prefix !== null && canOpen ? (
          <Link href={`?prefix=${encodeURIComponent(row.prefix)}`} data-row>
            <code>
              <Path text={row.name} />
            </code>
          </Link>
        ) : (
          <code>
            <Path text={row.name} />
          </code>
        )}
        {isRemainder && <span className="muted"> other keys</span>}
      </td>
      <td className="bar-cell">
        <svg className="bars" width="100%" height={10} aria-hidden="true">
          <rect className="track" width="100%" height={10} />
          <rect className="value" width={`${(100 * row.bytes) / largest}%`} height={10} />
        </svg>
      </td>
      <td className="num">{size(row.bytes)}</td>
      <td className="num">{percent(row.bytes, use.bytes)}</td>
      <td className="num">{growthText(row.growth)}</td>
      {/* The writes are sampled, so a rare one may be missed. */}
      <td className="num">{written === 0 ? <span className="muted">none seen</span> : rate(written)}</td>
      <td className="num">{integer(row.keys)}</td>
      <td className="num">{size(row.keys ? row.bytes / row.keys : null)}</td>
    </tr>
  );
}

interface Props {
  use: PrefixUse;
  /** A prefix can be read from etcd. */
  canOpen: boolean;
  isOutdated: boolean;
  writes: WriteHistory | undefined;
  /** Where the values come from. */
  children: ReactNode;
}

export function PrefixTable({ use, canOpen, isOutdated, writes, children }: Props) {
  const largest = Math.max(1, ...use.rows.map((each) => each.bytes));
  return (
    <section className={isOutdated ? "section outdated" : "section"}>
      {children}
      <PrefixMap use={use} />
      <table className="prefix-table">
        <thead>
          <tr>
            <th>Prefix</th>
            <th className="bar-cell" />
            <th className="num">Size</th>
            <th className="num">Share</th>
            <th className="num">Daily growth</th>
            <th className="num" title="Estimated average in the range of the table of writes">
              Writes/s
            </th>
            <th className="num">Keys</th>
            <th className="num">Average size</th>
          </tr>
        </thead>
        <tbody>
          {use.rows.flatMap((whole) =>
            [whole, ...(whole.parts ?? [])].map((row) => (
              <Row key={row.key} isPart={row !== whole} {...{ row, use, largest, canOpen, writes }} />
            )),
          )}
        </tbody>
      </table>
    </section>
  );
}
