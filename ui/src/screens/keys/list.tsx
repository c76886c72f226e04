// The keys of a prefix in the order of their names, for a prefix that is too large for the table of sizes.
import { useState } from "react";
import { MoreButton, usePages } from "../../components/pages";
import { Rows } from "../../components/rows";
import type { Key } from "../../data/types";
import { KeyButton, type KeyName, nameOf, Value } from "./value";

export function KeyList({ cluster, prefix }: { cluster: string; prefix: string }) {
  const pages = usePages<Key>("/api/v1/kv", "keys", { cluster, prefix, keys_only: "true" }, []);
  const [open, setOpen] = useState<KeyName>();
  return (
    <>
      {pages.rows.length > 0 && (
        <table className="prefix-table">
          <thead>
            <tr>
              <th>Key</th>
            </tr>
          </thead>
          <Rows rows={pages.rows} columns={1} height={33} keyOf={nameOf}>
            {(key) => (
              <tr>
                <td className="wrap">
                  <KeyButton name={nameOf(key)} onOpen={() => setOpen(key)} />
                </td>
              </tr>
            )}
          </Rows>
        </table>
      )}
      <MoreButton pages={pages} empty="No keys have this prefix." />
      {open && <Value cluster={cluster} of={open} onClose={() => setOpen(undefined)} />}
    </>
  );
}
