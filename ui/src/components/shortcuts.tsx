// Keys. An element takes a key by `data-key`: the key clicks it, or focuses it if it is a field.
import { useEffect } from "react";
import { address, go, type Page } from "../address";

const DIALOG = "shortcuts";
const PAGES: Record<string, Page> = {
  o: "overview",
  i: "incidents",
  m: "metrics",
  a: "alerts",
  e: "events",
  k: "keys",
  b: "benchmark",
  s: "backups",
  r: "repairs",
  p: "maintenance",
};
const KEYS: [string, string][] = [
  ["g then o i m a e k b s r", "Overview, Incidents, Metrics, Alerts, Events, Keys, Benchmark, Backups, Repairs"],
  ["g then p", "Maintenance"],
  ["g then c", "all clusters"],
  ["s", "choose a cluster"],
  ["/", "search"],
  ["j k", "next and previous row"],
  ["Enter", "open the row"],
  ["x", "expand or collapse the row"],
  ["Esc", "back"],
  ["c", "copy the command"],
  ["a", "acknowledge"],
  ["i", "open this cluster's incident"],
  ["n", "add a note to the incident"],
  ["y", "copy the link"],
  ["[ ]", "earlier, later"],
  ["+ -", "zoom in and out"],
  ["l", "live"],
  ["?", "this list"],
];
const OFF = "etcd-monitor:keys-off";

export const shortcutsAreOff = () => localStorage.getItem(OFF) !== null;
export function setShortcutsOff(off: boolean): void {
  if (off) localStorage.setItem(OFF, "1");
  else localStorage.removeItem(OFF);
}

export function openShortcuts(): void {
  (document.getElementById(DIALOG) as HTMLDialogElement | null)?.showModal();
}

function isTyping(target: EventTarget | null): boolean {
  return target instanceof HTMLElement && target.matches("input, textarea, select, [contenteditable]");
}

function focusRow(step: number): void {
  const rows = [...document.querySelectorAll<HTMLElement>("main [data-row]")];
  const at = rows.findIndex((row) => row.contains(document.activeElement));
  rows[Math.min(rows.length - 1, Math.max(0, at + step))]?.focus();
}

/** The row with the focus, whose button may be in the line below. */
function foldRow(): void {
  const row = document.activeElement?.closest("tr");
  const button = [row, row?.nextElementSibling].map((each) => each?.querySelector<HTMLElement>(".fold")).find(Boolean);
  button?.click();
}

function press(key: string): boolean {
  const target = document.querySelector<HTMLElement>(`[data-key="${CSS.escape(key)}"]:not(:disabled)`);
  if (!target) return false;
  if (isTyping(target)) target.focus();
  else target.click();
  return true;
}

/** `cluster`: the cluster on the screen. */
export function useShortcuts(cluster: string | null): void {
  useEffect(() => {
    let prefix = false;
    const handle = (event: KeyboardEvent) => {
      if (event.ctrlKey || event.metaKey || event.altKey || isTyping(event.target) || shortcutsAreOff()) return;
      if (document.querySelector("dialog[open], [hidden] > .page")) return;
      const page = PAGES[event.key];
      if (prefix) {
        prefix = false;
        if (event.key === "c") go(address(null));
        else if (page) go(address(cluster, page));
        return;
      }
      if (event.key === "g") prefix = true;
      else if (event.key === "j" || event.key === "k") focusRow(event.key === "j" ? 1 : -1);
      else if (event.key === "x") foldRow();
      else if (event.key === "Escape") history.back();
      else if (press(event.key)) event.preventDefault();
    };
    addEventListener("keydown", handle);
    return () => removeEventListener("keydown", handle);
  }, [cluster]);
}

export function Shortcuts() {
  return (
    <dialog id={DIALOG} aria-labelledby="shortcuts-title">
      <h2 id="shortcuts-title">Keyboard shortcuts</h2>
      <dl className="pairs line">
        {KEYS.map(([keys, text]) => (
          <div key={keys}>
            <dt>
              <kbd>{keys}</kbd>
            </dt>
            <dd>{text}</dd>
          </div>
        ))}
      </dl>
      <form method="dialog">
        <button type="submit">Close</button>
      </form>
    </dialog>
  );
}
