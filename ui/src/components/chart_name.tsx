// The name of a chart. It opens the values as a table, since a screen reader cannot read lines.
import { type ReactNode, useMemo, useRef, useState } from "react";
import { highestOf, type NamedLine, tableOf } from "../charts/table";
import { MINUTE, useNow } from "../data/page";
import { moment, utc } from "../text/time";
import { UNKNOWN } from "../text/units";
import { Rows } from "./rows";

interface Props {
  /** Title of the table. */
  name: string;
  unit: string;
  lines: readonly NamedLine[];
  text: (value: number) => string;
  children: ReactNode;
}

function Values({ lines, text }: Pick<Props, "lines" | "text">) {
  const now = useNow(MINUTE);
  const rows = useMemo(() => tableOf(lines), [lines]);
  if (rows.length === 0) return <p className="second">No data in this time range.</p>;
  return (
    <table>
      <thead>
        <tr>
          <th>Time</th>
          {lines.map((line) => (
            <th key={line.name} className="num">
              {line.name}
            </th>
          ))}
        </tr>
      </thead>
      <Rows rows={rows} columns={lines.length + 1} height={33} keyOf={(row) => row.at}>
        {({ at, values }) => (
          <tr>
            <td title={utc(at)}>{moment(at, now)}</td>
            {values.map((value, index) => (
              <td key={lines[index]?.name} className="num">
                {value === null ? UNKNOWN : text(value)}
              </td>
            ))}
          </tr>
        )}
      </Rows>
    </table>
  );
}

export function ChartName({ name, unit, lines, text, children }: Props) {
  const dialog = useRef<HTMLDialogElement>(null);
  const [open, setOpen] = useState(false);
  const now = useNow(MINUTE);
  const highest = useMemo(() => highestOf(lines), [lines]);
  const show = () => {
    setOpen(true);
    dialog.current?.showModal();
  };
  return (
    <>
      <button type="button" className="chart-name" data-row onClick={show} title="Show the values as a table">
        {children}
        {highest && (
          <span className="hidden">
            , highest {text(highest.value)}, {highest.name}, {moment(highest.at, now)}
          </span>
        )}
      </button>
      <dialog ref={dialog} className="values-table" aria-label={name} onClose={() => setOpen(false)}>
        <form method="dialog" className="head">
          <h2>
            {name} <small>{unit}</small>
          </h2>
          <button type="submit" className="push">
            Close
          </button>
        </form>
        {open && <Values lines={lines} text={text} />}
      </dialog>
    </>
  );
}
