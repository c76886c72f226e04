// A command to copy. It wraps and never scrolls.
import { useContext, useRef, useState } from "react";
import { forCluster } from "../text/commands";
import { ShownCluster } from "./shown_cluster";

export function Command(props: { text: string }) {
  const text = forCluster(props.text, useContext(ShownCluster));
  const code = useRef<HTMLElement>(null);
  const [copied, setCopied] = useState(false);
  const copy = async () => {
    try {
      await navigator.clipboard.writeText(text);
      setCopied(true);
      setTimeout(() => setCopied(false), 2000);
    } catch {
      // Without HTTPS there is no clipboard: the user copies the selection.
      if (code.current) getSelection()?.selectAllChildren(code.current);
    }
  };
  return (
    <div className="command">
      <code ref={code}>{text}</code>
      <button type="button" data-key="c" onClick={copy}>
        <span aria-live="polite">{copied ? "Copied" : "Copy"}</span>
      </button>
    </div>
  );
}
