// A part of the time that the user marks in the charts, by dragging or with Shift and the arrows.
import { type KeyboardEvent, type PointerEvent, type ReactNode, useCallback, useRef, useState } from "react";
import type { Range } from "../../charts/scale";

const KEY_STEPS = 60;
/** Shorter drags are clicks. */
const MIN_PIXELS = 5;

const ordered = (a: number, b: number): Range => ({ from: Math.min(a, b), to: Math.max(a, b) });

export interface Selection {
  /** The time under the pointer, or of the arrow keys. */
  cursor: number | null;
  picked: Range | null;
  clear: () => void;
  handlers: {
    onPointerDown: (event: PointerEvent) => void;
    onPointerMove: (event: PointerEvent) => void;
    onPointerUp: () => void;
    onPointerLeave: () => void;
    onKeyDown: (event: KeyboardEvent) => void;
  };
}

export function useSelection(range: Range, zoom: (picked: Range) => void): Selection {
  const [cursor, setCursor] = useState<number | null>(null);
  const [picked, setPicked] = useState<Range | null>(null);
  /** Where the drag or the selection by keys began. */
  const start = useRef<{ time: number; x: number } | null>(null);
  const length = range.to - range.from;

  /** Undefined: beside the charts. */
  const timeAt = (event: PointerEvent) => {
    const plot = event.currentTarget.querySelector(".plots")?.getBoundingClientRect();
    if (!plot || event.clientX < plot.left || event.clientX > plot.right) return undefined;
    return range.from + ((event.clientX - plot.left) / plot.width) * length;
  };
  const clear = useCallback(() => {
    start.current = null;
    setPicked(null);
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
    clear,
    handlers: {
      onPointerDown: (event) => {
        const time = timeAt(event);
        if (event.button !== 0 || time === undefined || (event.target as Element).closest("button")) return;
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
      onPointerUp: () => {
        start.current = null;
      },
      onPointerLeave: () => setCursor(null),
      onKeyDown: press,
    },
  };
}

interface AreaProps {
  selection: Selection;
  onZoomOut: () => void;
  children: ReactNode;
}

/** The charts in which a range can be marked. */
export const ChartArea = ({ selection, onZoomOut, children }: AreaProps) => (
  <section
    className="chart rows"
    aria-label="Charts: arrow keys move the cursor, Shift and an arrow key select a range, Enter zooms in"
    // biome-ignore lint/a11y/noNoninteractiveTabindex: the arrow keys choose a time
    tabIndex={0}
    {...selection.handlers}
    onDoubleClick={onZoomOut}
  >
    {children}
  </section>
);
