// Keys of a cluster, and how much each prefix takes.
import { type FormEvent, useMemo, useState } from "react";
import { address, setParameters, useView } from "../address";
import { Figures } from "../components/figures";
import { Link } from "../components/link";
import { MoreButton, usePages } from "../components/pages";
import { Path } from "../components/path";
import { Pick } from "../components/pick";
import { Prose } from "../components/prose";
import { Rows } from "../components/rows";
import { Sign } from "../components/sign";
import { usePageTitle } from "../components/title";
import { WritesSection } from "../components/writes/writes";
import { Problem, query, send } from "../data/client";
import { HOUR, rangeOf, timesOf, useFittedWindow } from "../data/history";
import { MINUTE, useNow, useResource } from "../data/page";
import { useRights } from "../data/rights";
import type { Key, Prefixes, PrefixHistory } from "../data/types";
import { useWrites } from "../data/writes";
import { largestText, measured, type PrefixUse, read, sorted } from "../judge/prefixes";
import { printable } from "../text/names";
import { sentence } from "../text/sentence";
import { count, size } from "../text/units";
import { COUNT_PATH, Count } from "./keys/count";
import { growthText, PrefixTable } from "./keys/prefixes";
import { READ_PATH, Source } from "./keys/source";
import { nameOf, Value } from "./keys/value";
import { LENGTHS } from "./metrics/ranges";

function Content({ cluster, prefix }: { cluster: string; prefix: string }) {
  const pages = usePages<Key>("/api/v1/kv", "keys", { cluster, prefix, keys_only: "true" }, []);
  const [open, setOpen] = useState<Key>();
  return (
    <div className="section">
      {pages.rows.length > 0 && (
        <table className="key-list">
          <thead>
            <tr>
              <th>Key</th>
              <th className="num">Version</th>
              <th className="num">Modified at revision</th>
              <th>Lease</th>
            </tr>
          </thead>
          <Rows rows={pages.rows} columns={4} height={33} keyOf={nameOf}>
            {(key) => (
              <tr className={open && nameOf(open) === nameOf(key) ? "selected" : undefined}>
                <td className="wrap">
                  <button type="button" className="plain" data-row onClick={() => setOpen(key)}>
                    <code>
                      <Path text={nameOf(key)} />
                    </code>
                  </button>
                </td>
                <td className="num">{key.version}</td>
                <td className="num">{key.mod_revision}</td>
                <td>{key.lease_hex ? <code>{key.lease_hex}</code> : "none"}</td>
              </tr>
            )}
          </Rows>
        </table>
      )}
      <MoreButton pages={pages} empty={prefix ? "No keys match this prefix." : "The cluster has no keys."} />
      {open && <Value key={nameOf(open)} cluster={cluster} of={open} onClose={() => setOpen(undefined)} />}
    </div>
  );
}

const RANGES = [
  { value: "24h", text: "24 h" },
  { value: "7d", text: "7 d" },
  { value: "30d", text: "30 d" },
];
const ORDERS = [
  { value: "size", text: "Largest" },
  { value: "growth", text: "Fastest growing" },
];

interface KeyAccess {
  /** May see the monitor's counts of the keys. */
  counts: boolean;
  /** May read keys from etcd; undefined: not known yet. */
  keys: boolean | undefined;
  text: string;
}

/** The page requests only what the monitor would answer, since `api.keys` is off by default. */
function useKeyAccess(cluster: string): KeyAccess {
  const { may, why, known } = useRights();
  const isPermitted = may("keys", cluster);
  const { data, problem } = useWrites(cluster, "", { from: "1m", to: null });
  const isOn = problem && !data ? true : data?.shows_keys;
  const counts = isPermitted;
  if (!isPermitted) return { counts, keys: known ? false : undefined, text: why("keys") };
  const off = "This page shows prefixes only. To browse keys and values, set `api: {keys: true}` in the configuration.";
  const on = "The monitor scans keys and values to measure their sizes. A value is shown when you open its key.";
  return { counts, keys: isOn, text: isOn ? on : isOn === false ? off : "" };
}

// The monitor answers when the scan ends or its own timeout does, and then says why.
const SCAN = { send: (path: string) => send(path, { signal: AbortSignal.timeout(5 * MINUTE) }) };

/** What the monitor has measured; below a prefix, what etcd says now if keys may be read. */
function usePrefixes(cluster: string, under: string, from: string, { counts, keys: mayRead }: KeyAccess) {
  const isCounted = counts && (under === "" || mayRead === false);
  const path = query(COUNT_PATH, { cluster, from, under: under || null });
  const history = useResource<PrefixHistory>(isCounted ? path : null, { every: 15_000, topics: ["alert"] });
  const isMeasured = history.data !== undefined && history.data.measured_at !== null;
  // Reading all keys is expensive, so a lost connection does not cause it.
  const isMissing = under !== "" || history.problem instanceof Problem || (history.data && !isMeasured);
  const now = useResource<Prefixes>(mayRead && isMissing ? query(READ_PATH, { cluster, under }) : null, SCAN).data;
  const use = isMeasured && history.data ? measured(history.data) : now && read(now);
  return { use, now, history: history.data };
}

/** Of the history of writes, in milliseconds. */
function useWritesLength(cluster: string): number {
  const value = useView().parameters.get("writes");
  const chosen = LENGTHS.find((each) => each.value === value)?.length;
  const fitted = useFittedWindow(chosen ? null : cluster, { length: HOUR, end: null }).length;
  return chosen ?? fitted;
}

function RecentWrites({ cluster, prefix, length }: { cluster: string; prefix: string; length: number }) {
  const now = useNow(Math.max(5000, length / 360));
  const range = useMemo(() => rangeOf({ length, end: null }, now), [length, now]);
  return (
    <WritesSection cluster={cluster} under={prefix} times={timesOf({ length, end: null })} range={range}>
      <Pick
        label="Range of the writes"
        choices={LENGTHS}
        value={LENGTHS.find((each) => each.length === length)?.value ?? ""}
        onPick={(writes) => setParameters({ writes }, true)}
      />
    </WritesSection>
  );
}

function titleOf(cluster: string, use: PrefixUse | undefined, outdated: string | null | undefined): [string, string] {
  if (outdated) return ["The last count of the keys is outdated.", sentence(outdated)];
  if (!use || use.rows.length === 0) return ["Keys", `in ${cluster}`];
  const grows = use.growth === null ? "" : `, ${growthText(use.growth)} per day`;
  return [`${size(use.bytes)} in ${count(use.keys, "key")}${grows}.`, largestText(use)];
}

export function KeysScreen({ cluster }: { cluster: string }) {
  const { parameters } = useView();
  const prefix = parameters.get("prefix") ?? "";
  const from = RANGES.find((each) => each.value === parameters.get("from"))?.value ?? "7d";
  const order = parameters.get("sort") === "growth" ? "growth" : "size";
  const access = useKeyAccess(cluster);
  const may = access.keys === true;
  const { use, now, history } = usePrefixes(cluster, prefix, from, access);
  const length = useWritesLength(cluster);
  const writes = useWrites(cluster, prefix, timesOf({ length, end: null })).data;
  const outdated = history?.outdated;
  const [title, rest] = titleOf(cluster, use, outdated);
  usePageTitle(`Keys · ${cluster}`);
  const find = (event: FormEvent<HTMLFormElement>) => {
    event.preventDefault();
    setParameters({ prefix: String(new FormData(event.currentTarget).get("prefix")) || null });
  };
  return (
    <>
      <div className="title">
        <div>
          <h1>
            {outdated && <Sign tone="unknown" />}
            <Figures text={title} />{" "}
            <span>
              <Figures text={rest} />
            </span>
          </h1>
          <p>
            <Prose text={access.text} />{" "}
            {access.counts && <Link href={`${address(cluster, "backups")}#deletions`}>Find and undo a deletion</Link>}
          </p>
          {prefix && !may && (
            <p>
              Only <code>{printable(prefix)}</code> is shown. <Link href={address(cluster, "keys")}>All prefixes</Link>
            </p>
          )}
          {history && <Count history={history} />}
        </div>
        {may && (
          <form className="push" onSubmit={find}>
            <input
              name="prefix"
              key={prefix}
              data-key="/"
              defaultValue={prefix}
              placeholder="Prefix"
              aria-label="Prefix"
              className="find"
            />
            <button type="submit">Browse</button>
          </form>
        )}
      </div>
      {use && use.rows.length > 0 && (
        <PrefixTable
          use={{ ...use, rows: sorted(use.rows, order) }}
          canOpen={may}
          isOutdated={Boolean(outdated)}
          writes={writes}
        >
          <div className="tools">
            <Pick label="Order" choices={ORDERS} value={order} onPick={(sort) => setParameters({ sort }, true)} />
            {!now && (
              <Pick
                label="Growth period"
                choices={RANGES}
                value={from}
                onPick={(value) => setParameters({ from: value }, true)}
              />
            )}
          </div>
          <Source cluster={cluster} history={history} answer={now} />
        </PrefixTable>
      )}
      <RecentWrites cluster={cluster} prefix={prefix} length={length} />
      {may && <Content key={prefix} cluster={cluster} prefix={prefix} />}
    </>
  );
}
