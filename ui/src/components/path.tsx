// A key or a route, which wraps after its slashes.
import { Fragment } from "react";

export function Path({ text }: { text: string }) {
  return (text.match(/\/*[^/]+\/*|\/+/g) ?? []).map((part, index) => (
    <Fragment key={`${index}`}>
      {index > 0 && <wbr />}
      {part}
    </Fragment>
  ));
}
