// A part of the time that the user marks in the charts, by dragging or with Shift and the arrows.
import { type KeyboardEvent, type PointerEvent, type ReactNode, useCallback, useRef, useState } from "react";
import type { Range } from "./scale";

const KEY_STEPS = 60;
/** Shorter drags are clicks. */
const MIN_PIXELS = 5;

const ordered = (a: number, b: number): Range => ({ from: Math.min(a, b), to: Math.max(a, b) });

const plotAt = ({ target }: PointerEvent) =>
  (target as Element).closest(".plots, .tenure, .heat")?.getBoundingClientRect();

export interface Selection {
  /** The time under the pointer, or of the arrow keys. */
  cursor: number | null;
  picked: Range | null;
  /** The range is used as soon as the pointer is released. */
  isZooming: boolean;
  /** Where the chart is in which the range was dragged; undefined: it was selected otherwise. */
  chart: DOMRect | undefined;
  clear: () => void;
  handlers: {
    onPointerDown: (event: PointerEvent) => void;
    onPointerMove: (event: PointerEvent) => void;
    onPointerUp: (event: PointerEvent) => void;
    onPointerCancel: () => void;
    onLostPointerCapture: () => void;
    onPointerLeave: () => void;
    onKeyDown: (event: KeyboardEvent) => void;
  };
}

/** A drag in a chart zooms in. With Shift, or in a heat strip, whose table follows the selection, it only selects. */
export function useSelection(range: Range, zoom: (picked: Range) => void): Selection {
  const [cursor, setCursor] = useState<number | null>(null);
  const [picked, setPicked] = useState<Range | null>(null);
  /** Where the drag or the selection by keys began. */
  const start = useRef<{ time: number; x: number } | null>(null);
  /** The chart in which the drag began. */
  const dragged = useRef<DOMRect>();
  const zooms = useRef(false);
  const [chart, setChart] = useState<DOMRect>();
  const length = range.to - range.from;

  /** Undefined: beside the charts. */
  const timeAt = (event: PointerEvent) => {
    const plot = dragged.current ?? plotAt(event);
    if (!plot) return undefined;
    return range.from + Math.min(1, Math.max(0, (event.clientX - plot.left) / plot.width)) * length;
  };
  const clear = useCallback(() => {
    start.current = null;
    setPicked(null);
    setChart(undefined);
  }, []);

  const press = (event: KeyboardEvent) => {
    // The names of the charts are buttons.
    if (event.target !== event.currentTarget) return;
    if (event.key === "ArrowLeft" || event.key === "ArrowRight") {
      const step = (event.key === "ArrowLeft" ? -length : length) / KEY_STEPS;
      const from = cursor ?? range.to;
      const to = Math.min(range.to, Math.max(range.from, from + step));
      setCursor(to);
      if (event.shiftKey) {
        start.current ??= { time: from, x: 0 };
        setPicked(ordered(start.current.time, to));
      } else clear();
    } else if (event.key === "Enter" && picked) {
      zoom(picked);
      clear();
    } else if (event.key === "Escape" && picked) clear();
    else return;
    event.preventDefault();
    event.stopPropagation();
  };

  return {
    cursor,
    picked,
    isZooming: zooms.current && dragged.current !== undefined,
    chart,
    clear,
    handlers: {
      onPointerDown: (event) => {
        const time = timeAt(event);
        if (event.button !== 0 || time === undefined) return;
        dragged.current = plotAt(event);
        const isChart = !(event.target as Element).closest(".heat");
        zooms.current = isChart && !event.shiftKey;
        setChart(isChart ? dragged.current : undefined);
        start.current = { time, x: event.clientX };
        event.currentTarget.setPointerCapture(event.pointerId);
      },
      onPointerMove: (event) => {
        const time = timeAt(event);
        setCursor(time ?? null);
        const from = start.current;
        const isDragged = event.buttons === 1 && from && Math.abs(event.clientX - from.x) >= MIN_PIXELS;
        if (isDragged && time !== undefined) setPicked(ordered(from.time, time));
      },
      onPointerUp: (event) => {
        const [from, time] = [start.current, timeAt(event)];
        if (!zooms.current || !dragged.current || !from || time === undefined) return;
        if (Math.abs(event.clientX - from.x) >= MIN_PIXELS) zoom(ordered(from.time, time));
        clear();
      },
      // The browser has taken a touch for scrolling.
      onPointerCancel: clear,
      onLostPointerCapture: () => {
        start.current = null;
        dragged.current = undefined;
      },
      onPointerLeave: () => setCursor(null),
      onKeyDown: press,
    },
  };
}

interface AreaProps {
  className: string;
  name?: string;
  selection: Selection;
  onZoomOut?: () => void;
  children: ReactNode;
}

/** The charts in which a range can be marked. */
export const ChartArea = ({ className, name = "Charts", selection, onZoomOut, children }: AreaProps) => (
  <section
    className={className}
    aria-label={`${name}: arrow keys move the cursor, Shift and an arrow key select a range, Enter zooms in`}
    // biome-ignore lint/a11y/noNoninteractiveTabindex: the arrow keys choose a time
    tabIndex={0}
    {...selection.handlers}
    onDoubleClick={(event) => {
      if (!(event.target as Element).closest("a, button, select, table, p, dialog")) onZoomOut?.();
    }}
  >
    {children}
  </section>
);
