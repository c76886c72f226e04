// The value of a key, in front of the list, which may be much longer than the window.
import type { SyntheticEvent } from "react";
import { Block } from "../../components/block";
import { CopyText } from "../../components/copy_text";
import { Name } from "../../components/name";
import { Path } from "../../components/path";
import { query } from "../../data/client";
import { useResource } from "../../data/page";
import type { Key, Keys } from "../../data/types";
import { printable } from "../../text/names";
import { size, UNKNOWN } from "../../text/units";

const show = (dialog: HTMLDialogElement | null) => dialog?.showModal();

function textOf(key: Key): string {
  return key.value ?? (key.object ? JSON.stringify(key.object, null, 2) : `base64:${key.value_base64}`);
}

/** Compact JSON is indented, unless that would change more than its white space. */
const shownText = (key: Key): string =>
  key.object && JSON.stringify(key.object) === key.value?.trim() ? JSON.stringify(key.object, null, 2) : textOf(key);

export type KeyName = Pick<Key, "key" | "key_base64">;

export const NAME_ROOM = 72;

export const nameOf = (key: KeyName) => key.key ?? `base64:${key.key_base64 ?? UNKNOWN}`;

/** URLSearchParams can encode only text, so a key that is not UTF-8 is encoded byte by byte. */
function pathOf(cluster: string, { key, key_base64: base64 }: KeyName): string {
  if (key !== null) return query("/api/v1/kv", { cluster, key });
  const bytes = [...atob(base64 ?? "")].map((byte) => `%${byte.charCodeAt(0).toString(16).padStart(2, "0")}`);
  return `${query("/api/v1/kv", { cluster })}&key=${bytes.join("")}`;
}

export function KeyButton({ name, onOpen }: { name: string; onOpen: () => void }) {
  return (
    <button type="button" className="plain" data-row onClick={onOpen}>
      <code>
        <Name text={printable(name)} room={NAME_ROOM} />
      </code>
    </button>
  );
}

function Content({ of }: { of: Key }) {
  return (
    <>
      <p className="second">
        {size(of.size_bytes)}, version {of.version}, changed at revision {of.mod_revision}, created at revision{" "}
        {of.create_revision}
        {of.lease_hex && `, lease ${of.lease_hex}`}
      </p>
      {of.redacted ? <p className="section">The value is redacted.</p> : <pre>{shownText(of)}</pre>}
    </>
  );
}

export function Value({ cluster, of, onClose }: { cluster: string; of: KeyName; onClose: () => void }) {
  const answer = useResource<Keys>(pathOf(cluster, of), { every: 15_000 });
  const [key] = answer.data?.keys ?? [];
  // Without a clipboard, the Copy button opens a dialog of its own, whose events bubble in React.
  const closed = ({ target, currentTarget }: SyntheticEvent) => target === currentTarget && onClose();
  return (
    <dialog ref={show} className="values-table" aria-label="Value" onClose={closed} closedby="any">
      <div className="head key-name">
        <h2>
          <code>
            <Path text={printable(nameOf(of))} />
          </code>
        </h2>
        {key && !key.redacted && <CopyText text={() => textOf(key)}>Copy value</CopyText>}
        <form method="dialog">
          <button type="submit">Close</button>
        </form>
      </div>
      <Block of={answer}>{() => (key ? <Content of={key} /> : <p className="second">This key was deleted.</p>)}</Block>
    </dialog>
  );
}
