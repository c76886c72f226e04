// A command to copy. It wraps at spaces, and scrolls only if a single word is wider than its box.
import { type RefObject, useContext, useRef, useState } from "react";
import { forCluster } from "../text/commands";
import { ShownCluster } from "./shown_cluster";
import { Words } from "./words";

// A longer word may not fit on a phone, and the keyboard must be able to scroll to its end.
const LONG_WORD = /\S{36}/;

async function copy(element: HTMLElement): Promise<boolean> {
  try {
    await navigator.clipboard.writeText(element.textContent ?? "");
    return true;
  } catch {
    // Without HTTPS there is no clipboard API. If this fails too, the user copies the selection.
    getSelection()?.selectAllChildren(element);
    return document.execCommand("copy");
  }
}

function CopyButton({ of, shortcut }: { of: RefObject<HTMLElement>; shortcut?: string }) {
  const [copied, setCopied] = useState(false);
  const press = async () => {
    if (!of.current || !(await copy(of.current))) return;
    setCopied(true);
    setTimeout(() => setCopied(false), 2000);
  };
  return (
    <button type="button" data-key={shortcut} onClick={press}>
      <span aria-live="polite">{copied ? "Copied" : "Copy"}</span>
    </button>
  );
}

/** `comment` is shown and not copied, since an interactive zsh would take it for arguments. */
export function Command({ text, comment }: { text: string; comment?: string | undefined }) {
  const command = useRef<HTMLElement>(null);
  const shown = forCluster(text, useContext(ShownCluster));
  return (
    <div className="command">
      <code tabIndex={LONG_WORD.test(shown) ? 0 : undefined}>
        <span ref={command}>
          <Words text={shown} />
        </span>
        {comment && <small className="muted">{comment}</small>}
      </code>
      <CopyButton of={command} shortcut="c" />
    </div>
  );
}

/** A command within a sentence. */
export function InlineCommand({ text }: { text: string }) {
  const command = useRef<HTMLElement>(null);
  return (
    <span className="inline-command">
      <code ref={command}>
        <Words text={text} />
      </code>
      <CopyButton of={command} />
    </span>
  );
}
