// The arrow behind the cluster's name: opens the same page of another cluster.
import { type FormEvent, useRef, useState } from "react";
import { address, go, type View } from "../address";
import { query } from "../data/client";
import { MINUTE, useNow } from "../data/page";
import { useAlertsAreKnown } from "../data/stream";
import type { ClusterSummary } from "../data/types";
import { CONDITIONS, fleetOf, shownTone } from "../judge/fleet";
import { wordsOf } from "../judge/headline";
import { useGrowing } from "./growing";
import { Link } from "./link";
import { Name } from "./name";
import { QuorumBar, quorumOf } from "./quorum_bar";
import { Sign, toneOf } from "./sign";

interface Props {
  clusters: readonly ClusterSummary[];
  /** Null: all clusters. */
  shown: string | null;
  page: View["page"];
}

const OF_ALL = ["incidents", "alerts", "events", "benchmark", "maintenance"];
const OF_ONE = [...OF_ALL, "metrics", "keys", "backups", "repairs"];

/** Null: all clusters. A member, an alert or a benchmark belongs to one cluster only. */
function addressIn(cluster: string | null, page: View["page"]): string {
  if (!(cluster === null ? OF_ALL : OF_ONE).includes(page)) return address(cluster);
  return query(address(cluster, page), { tab: new URLSearchParams(location.search).get("tab") });
}

function Choices({ clusters, shown, page, close }: Props & { close: () => void }) {
  const [text, setText] = useState("");
  const now = useNow(MINUTE);
  const areKnown = useAlertsAreKnown();
  const rows = fleetOf(clusters).filter(({ name }) => name.toLowerCase().includes(text.toLowerCase()));
  const { shown: listed, end } = useGrowing<ClusterSummary, HTMLLIElement>(rows);
  const openFirst = (event: FormEvent) => {
    event.preventDefault();
    const [first] = rows;
    if (!first) return;
    close();
    go(addressIn(first.name, page));
  };
  return (
    <form onSubmit={openFirst}>
      <input
        // biome-ignore lint/a11y/noAutofocus: the dialog is opened to search
        autoFocus
        value={text}
        onChange={(event) => setText(event.target.value)}
        placeholder="Find a cluster"
        aria-label="Find a cluster"
      />
      <ul>
        {text === "" && (
          <li>
            <Link href={addressIn(null, page)} onClick={close} aria-current={shown === null ? "page" : undefined}>
              All clusters
            </Link>
          </li>
        )}
        {listed.map((cluster) => {
          const tone = shownTone(cluster, areKnown);
          return (
            <li key={cluster.name}>
              <Link
                href={addressIn(cluster.name, page)}
                onClick={close}
                title={wordsOf(cluster.headline, now).text}
                className={CONDITIONS[tone]}
                aria-current={cluster.name === shown ? "page" : undefined}
              >
                <Sign tone={toneOf(tone)} />
                <QuorumBar quorum={quorumOf(cluster)} size="tiny" />
                <Name text={cluster.name} found={text} />
              </Link>
            </li>
          );
        })}
        {listed.length < rows.length && <li ref={end} />}
      </ul>
      {rows.length === 0 && <p className="second">No cluster matches “{text}”.</p>}
    </form>
  );
}

export function ClusterSwitch(props: Props) {
  const dialog = useRef<HTMLDialogElement>(null);
  const [open, setOpen] = useState(false);
  const close = () => dialog.current?.close();
  const show = () => {
    setOpen(true);
    dialog.current?.showModal();
  };
  return (
    <>
      <button type="button" className="switch" aria-label="Choose a cluster" data-key="s" onClick={show}>
        <svg width="10" height="7" aria-hidden="true">
          <path d="M0 0H10L5 7z" />
        </svg>
      </button>
      <dialog ref={dialog} className="choices" aria-label="Clusters" onClose={() => setOpen(false)} closedby="any">
        {open && <Choices {...props} close={close} />}
      </dialog>
    </>
  );
}
