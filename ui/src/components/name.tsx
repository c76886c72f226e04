// The name of a cluster or member. Long ones lose their middle: their start and their end tell them apart.
import { partsOf } from "../text/names";
import { Path } from "./path";

interface Props {
  text: string;
  /** Number of characters that have room. */
  room?: number;
  /** What a search has found. The whole name is shown then. */
  found?: string;
}

function Marked({ text, found }: { text: string; found: string }) {
  const at = text.toLowerCase().indexOf(found.toLowerCase());
  if (at < 0) return <>{text}</>;
  const end = at + found.length;
  return (
    <>
      {text.slice(0, at)}
      <mark>{text.slice(at, end)}</mark>
      {text.slice(end)}
    </>
  );
}

export function Name({ text, room = 24, found = "" }: Props) {
  const { start, middle, end } = partsOf(text, room);
  if (found !== "") {
    return (
      <span className="whole">
        <Marked text={text} found={found} />
      </span>
    );
  }
  if (middle === "")
    return (
      <span className="name">
        <Path text={text} />
      </span>
    );
  // The middle is only invisible, so that the whole name is read aloud, found and copied.
  return (
    <span className="name" title={text}>
      <Path text={start} />
      <span className="dots" />
      <span className="middle">{middle}</span>
      <Path text={end} />
    </span>
  );
}
