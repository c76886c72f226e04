// A button, and the dialog that asks before something changes.
import { type ReactNode, useRef, useState } from "react";
import { ActionButton, useAction } from "./action";
import { ProblemText } from "./block";

interface Props {
  /** Of the button. */
  text: string;
  /** The question. */
  title: string;
  /** What follows from it. */
  effect: ReactNode;
  /** Of the button that answers yes. */
  confirm: string;
  /** Fails with an error whose message the dialog shows. */
  onConfirm: (form: FormData) => Promise<void>;
  className?: string;
  /** The key that opens it. */
  shortcut?: string;
  /** Why there is nothing to confirm. The button is hidden then, but an open dialog stays, with what was typed. */
  obsolete?: string | undefined;
  /** Fields. */
  children?: ReactNode;
}

const show = (dialog: HTMLDialogElement | null) => dialog?.showModal();

function Form({ title, effect, confirm, onConfirm, obsolete, children }: Omit<Props, "text">) {
  const form = useRef<HTMLFormElement>(null);
  // The browser returns the focus to the button.
  const close = () => form.current?.closest("dialog")?.close();
  const action = useAction((fields) => onConfirm(fields).then(close));
  return (
    <form ref={form} onSubmit={action.start}>
      <h2>{title}</h2>
      <p className="second">{effect}</p>
      {children}
      <ProblemText problem={action.problem} />
      {obsolete && <p role="status">{obsolete}</p>}
      <p className="actions">
        <ActionButton action={action} type="submit" className="first" disabled={obsolete !== undefined}>
          {confirm}
        </ActionButton>
        <button type="button" className="plain" onClick={close}>
          Cancel
        </button>
      </p>
    </form>
  );
}

export function Question({ text, className, shortcut, ...form }: Props) {
  // A list has hundreds of such buttons, so the dialog is part of the page only while it is open.
  const [open, setOpen] = useState(false);
  return (
    <>
      {!form.obsolete && (
        <button type="button" className={className} data-key={shortcut} onClick={() => setOpen(true)}>
          {text}
        </button>
      )}
      {open && (
        <dialog ref={show} aria-label={form.title} onClose={() => setOpen(false)}>
          <Form {...form} />
        </dialog>
      )}
    </>
  );
}
