// The value of a key, in front of the list, which may be much longer than the window.
import { Block } from "../../components/block";
import { Path } from "../../components/path";
import { query } from "../../data/client";
import { useResource } from "../../data/page";
import type { Key, Keys } from "../../data/types";
import { size } from "../../text/units";

const show = (dialog: HTMLDialogElement | null) => dialog?.showModal();

function textOf(key: Key): string {
  if (key.redacted) return "The value is redacted.";
  return key.value ?? (key.object ? JSON.stringify(key.object, null, 2) : `base64:${key.value_base64}`);
}

export function Value({ cluster, name, onClose }: { cluster: string; name: string; onClose: () => void }) {
  const answer = useResource<Keys>(query("/api/v1/kv", { cluster, key: name }), { every: 15_000 });
  return (
    <dialog ref={show} className="values-table" aria-label="Value" onClose={onClose} closedby="any">
      <form method="dialog" className="head key-name">
        <h2>
          <code>
            <Path text={name} />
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
