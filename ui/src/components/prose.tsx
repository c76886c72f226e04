// A sentence of the monitor, which puts commands and configuration keys between backticks.
import { useContext } from "react";
import { forCluster } from "../text/commands";
import { Figures } from "./figures";
import { ShownCluster } from "./shown_cluster";
import { Words } from "./words";

export function proseParts(text: string | null | undefined, cluster: string | null) {
  return (text ?? "").split(/`([^`]+)`/).map((part, index) =>
    index % 2 === 1 ? (
      <code key={`${index}`}>
        <Words text={forCluster(part, cluster)} />
      </code>
    ) : (
      <Figures key={`${index}`} text={part} />
    ),
  );
}

/** `cluster`: for rows of a list that has several clusters. */
export function Prose({ text, cluster }: { text: string | null | undefined; cluster?: string | null }) {
  const shown = useContext(ShownCluster);
  return proseParts(text, cluster ?? shown);
}
