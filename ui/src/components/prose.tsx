// A sentence of the monitor, which puts commands and configuration keys between backticks.
import { Fragment } from "react";

export function Prose({ text }: { text: string | null | undefined }) {
  return (text ?? "")
    .split(/`([^`]+)`/)
    .map((part, index) =>
      index % 2 === 1 ? <code key={`${index}`}>{part}</code> : <Fragment key={`${index}`}>{part}</Fragment>,
    );
}
