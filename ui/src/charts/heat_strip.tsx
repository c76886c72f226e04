// Values over time as shades. Times without a cell are hatched.
import { useMemo } from "react";
import { type Cell, heatPaths, SHADES } from "./heat";
import { type Range, xOf } from "./scale";

interface Props {
  cells: readonly Cell[];
  range: Range;
  cursor?: number | null;
  picked?: Range | null;
}

export function HeatStrip({ cells, range, cursor, picked }: Props) {
  const shades = useMemo(
    () =>
      heatPaths(cells, range).map(([shade, path]) => (
        <g key={shade}>
          <path className="known" d={path} />
          <path className="shade" d={path} fillOpacity={shade / SHADES} />
        </g>
      )),
    [cells, range],
  );
  const x = (time: number) => Math.min(100, Math.max(0, xOf(time, range)));
  return (
    <svg className="heat" aria-hidden="true">
      <svg viewBox="0 0 1000 1" preserveAspectRatio="none" width="100%" height="100%" role="presentation">
        {shades}
      </svg>
      {picked && (
        <rect className="picked" x={`${x(picked.from)}%`} width={`${x(picked.to) - x(picked.from)}%`} height="100%" />
      )}
      {cursor != null && <line className="cursor" x1={`${x(cursor)}%`} x2={`${x(cursor)}%`} y1="-4" y2="20" />}
    </svg>
  );
}
