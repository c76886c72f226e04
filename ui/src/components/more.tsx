// The pages that have no room in the bar.
import { useRef, useState } from "react";
import { Link } from "./link";

export interface MorePage {
  href: string;
  text: string;
  /** Class of a link that is in the bar of a wider window. */
  width: string | undefined;
}

/** `current`: the name of the page, if it is one of these. On a phone, the button shows it instead of a link. */
export function More({ pages, current }: { pages: readonly MorePage[]; current: string | undefined }) {
  const dialog = useRef<HTMLDialogElement>(null);
  const [open, setOpen] = useState(false);
  const show = (button: HTMLElement) => {
    setOpen(true);
    if (!dialog.current) return;
    dialog.current.showModal();
    const { width } = dialog.current.getBoundingClientRect();
    const left = Math.min(button.getBoundingClientRect().left, innerWidth - width);
    dialog.current.style.marginLeft = `${Math.max(0, left)}px`;
  };
  return (
    <>
      <button
        type="button"
        className={current ? "more current" : "more"}
        aria-haspopup="dialog"
        onClick={(event) => show(event.currentTarget)}
      >
        <span>More</span>
        {current && <b>{current}</b>}
        <svg width="10" height="7" aria-hidden="true">
          <path d="M0 0H10L5 7z" />
        </svg>
      </button>
      <dialog
        ref={dialog}
        className="choices pages"
        aria-label="More pages"
        onClose={() => setOpen(false)}
        closedby="any"
      >
        {open && (
          <ul>
            {pages.map(({ href, text, width }) => (
              <li key={text} className={width}>
                <Link href={href} onClick={() => dialog.current?.close()}>
                  {text}
                </Link>
              </li>
            ))}
          </ul>
        )}
      </dialog>
    </>
  );
}
