// A command to copy. It wraps and never scrolls.
import { type RefObject, useContext, useRef, useState } from "react";
import { forCluster } from "../text/commands";
import { ShownCluster } from "./shown_cluster";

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
  return (
    <div className="command">
      <code>
        <span ref={command}>{forCluster(text, useContext(ShownCluster))}</span>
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
      <code ref={command}>{text}</code>
      <CopyButton of={command} />
    </span>
  );
}
