// The value of a key, in front of the list, which may be much longer than the window.
import { Block } from "../../components/block";
import { Path } from "../../components/path";
import { query } from "../../data/client";
import { useResource } from "../../data/page";
import type { Key, Keys } from "../../data/types";
import { size, UNKNOWN } from "../../text/units";

const show = (dialog: HTMLDialogElement | null) => dialog?.showModal();

function textOf(key: Key): string {
  if (key.redacted) return "The value is redacted.";
  return key.value ?? (key.object ? JSON.stringify(key.object, null, 2) : `base64:${key.value_base64}`);
}

export const nameOf = (key: Key) => key.key ?? `base64:${key.key_base64 ?? UNKNOWN}`;

/** URLSearchParams can encode only text, so a key that is not UTF-8 is encoded byte by byte. */
function pathOf(cluster: string, { key, key_base64: base64 }: Key): string {
  if (key !== null) return query("/api/v1/kv", { cluster, key });
  const bytes = [...atob(base64 ?? "")].map((byte) => `%${byte.charCodeAt(0).toString(16).padStart(2, "0")}`);
  return `${query("/api/v1/kv", { cluster })}&key=${bytes.join("")}`;
}

export function Value({ cluster, of, onClose }: { cluster: string; of: Key; onClose: () => void }) {
  const answer = useResource<Keys>(pathOf(cluster, of), { every: 15_000 });
  return (
    <dialog ref={show} className="values-table" aria-label="Value" onClose={onClose} closedby="any">
      <form method="dialog" className="head key-name">
        <h2>
          <code>
            <Path text={nameOf(of)} />
          </code>
        </h2>
        <button type="submit" className="push">
          Close
        </button>
      </form>
      <Block of={answer}>
        {({ keys: [key] }) =>
          key ? (
            <>
              <p className="second">
                {size(key.size_bytes)}, version {key.version}, revision {key.mod_revision}, created at revision{" "}
                {key.create_revision}
              </p>
              <pre>{textOf(key)}</pre>
            </>
          ) : (
            <p className="second">This key was deleted.</p>
          )
        }
      </Block>
    </dialog>
  );
}
