// What takes the space of a cluster and what is written, in one table that drills down to single keys.
import { type FormEvent, useMemo } from "react";
import { address, go, setParameters, useView } from "../address";
import { Loading, Unreadable } from "../components/block";
import { Figures } from "../components/figures";
import { Fold } from "../components/fold";
import { Link } from "../components/link";
import { Name } from "../components/name";
import { Pick } from "../components/pick";
import { Prose } from "../components/prose";
import { Sign } from "../components/sign";
import { usePageTitle } from "../components/title";
import { WritesSection } from "../components/writes/writes";
import { HOUR, rangeOf, timesOf, useFittedWindow } from "../data/history";
import { useNow } from "../data/page";
import { useRights } from "../data/rights";
import type { WriteHistory } from "../data/types";
import { useWrites } from "../data/writes";
import { growthText, largestText, levelsOf, type PrefixUse } from "../judge/prefixes";
import { printable } from "../text/names";
import { sentence } from "../text/sentence";
import { count, rate, size } from "../text/units";
import { KeyList } from "./keys/list";
import { PrefixTable, prefixAddress } from "./keys/prefixes";
import { type KeyAccess, useSizes } from "./keys/sizes";
import { Source } from "./keys/source";
import { LENGTHS } from "./metrics/ranges";

// Where benchmarks write.
const OWN_PREFIX = "/etcd-monitor/";
const KEYS_ARE_OFF = "To browse keys and values, set `api: {keys: true}` in the configuration.";

/** The page requests only what the monitor would answer, since `api.keys` is off by default. */
function useKeyAccess(cluster: string): KeyAccess {
  const { may, known } = useRights();
  const { data, problem } = useWrites(cluster, "", { from: "1m", to: null });
  if (!may("keys", cluster)) return { counts: false, keys: known ? false : undefined };
  return { counts: true, keys: problem && !data ? true : data?.shows_keys };
}

/** Of the history of writes, in milliseconds. */
function useWritesLength(cluster: string): number {
  const value = useView().parameters.get("writes");
  const chosen = LENGTHS.find((each) => each.value === value)?.length;
  const fitted = useFittedWindow(chosen ? null : cluster, { length: HOUR, end: null }).length;
  return chosen ?? fitted;
}

function WritesOverTime({ cluster, prefix, length }: { cluster: string; prefix: string; length: number }) {
  const isOpen = useView().parameters.has("writes");
  const now = useNow(Math.max(5000, length / 360));
  const range = useMemo(() => rangeOf({ length, end: null }, now), [length, now]);
  const value = LENGTHS.find((each) => each.length === length)?.value ?? "";
  const show = (writes: string | null) => setParameters({ writes }, true);
  return (
    <div className="section">
      <Fold open={isOpen} onToggle={() => show(isOpen ? null : value)}>
        Writes over time
      </Fold>
      {isOpen && (
        <WritesSection cluster={cluster} under={prefix} times={timesOf({ length, end: null })} range={range}>
          <Pick label="Range of the writes" choices={LENGTHS} value={value} onPick={show} />
        </WritesSection>
      )}
    </div>
  );
}

/** The prefix that is shown, with a link to each level above it. */
function Levels({ prefix, isTop }: { prefix: string; isTop: boolean }) {
  return (
    <nav className="levels" aria-label="Levels">
      {isTop ? <b>All prefixes</b> : <Link href={prefixAddress(null)}>All prefixes</Link>}
      {levelsOf(prefix).map((level) => {
        const name = <Name text={printable(level.name)} room={32} />;
        return (
          <code key={level.prefix}>
            {level.prefix === prefix ? <b>{name}</b> : <Link href={prefixAddress(level.prefix)}>{name}</Link>}
          </code>
        );
      })}
    </nav>
  );
}

/** A prefix that is written a lot may be too small or too new to be near the top of the table. */
function MostWritten({ writes }: { writes: WriteHistory | undefined }) {
  const named = writes?.groups.filter(({ prefix }) => prefix) ?? [];
  named.sort((a, b) => b.rates.writes_per_second - a.rates.writes_per_second);
  const top = named.find(({ prefix }) => !prefix?.startsWith(OWN_PREFIX));
  if (!top?.prefix || top.rates.writes_per_second === 0) return null;
  return (
    <>
      {top === named[0] ? "The" : "Apart from the monitor's own keys, the"} most written prefix is{" "}
      <Link href={prefixAddress(top.prefix)}>
        <Name text={printable(top.prefix)} room={40} />
      </Link>
      , at {rate(top.rates.writes_per_second)} writes per second.{" "}
    </>
  );
}

function titleOf(cluster: string, use: PrefixUse | undefined, outdated: string | null | undefined): [string, string] {
  if (outdated) return ["The last count of the keys is outdated.", sentence(outdated)];
  if (!use) return ["Keys", `in ${cluster}`];
  if (use.rows.length === 0 && use.isLive)
    return [use.under ? "No keys have this prefix." : "The cluster has no keys.", ""];
  if (use.rows.length === 0) return ["The last count lists no prefixes here.", ""];
  const grows = use.growth ? `, ${growthText(use.growth)} per day` : "";
  return [`${size(use.bytes)} in ${count(use.keys, "key")}${grows}.`, largestText(use)];
}

export function KeysScreen({ cluster }: { cluster: string }) {
  const { parameters } = useView();
  const { why } = useRights();
  const chosen = parameters.get("prefix");
  const prefix = chosen ?? "";
  const access = useKeyAccess(cluster);
  const mayRead = access.keys === true;
  const wantsList = mayRead && parameters.has("list");
  const sizes = useSizes(cluster, chosen, wantsList ? { counts: false, keys: false } : access);
  const { use, history, problem } = sizes;
  const length = useWritesLength(cluster);
  const writes = useWrites(cluster, prefix, timesOf({ length, end: null })).data;
  const outdated = use?.isLive ? null : history?.outdated;
  const [title, rest] = titleOf(cluster, use, outdated);
  // A prefix may have too many keys to add up their sizes.
  const isListed = wantsList || (mayRead && !use && problem !== undefined);
  usePageTitle(`Keys · ${cluster}`);
  const find = (event: FormEvent<HTMLFormElement>) => {
    event.preventDefault();
    go(prefixAddress(String(new FormData(event.currentTarget).get("prefix")) || null));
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
            {!prefix && <MostWritten writes={writes} />}
            {access.keys === false && <Prose text={`${access.counts ? KEYS_ARE_OFF : why("keys")} `} />}
            {access.counts && <Link href={`${address(cluster, "backups")}#deletions`}>Find and undo a deletion</Link>}
          </p>
        </div>
        {mayRead && (
          <form className="push" onSubmit={find}>
            <input
              name="prefix"
              key={prefix}
              data-key="/"
              defaultValue={prefix}
              placeholder="Prefix or key"
              aria-label="Prefix or key"
              className="find"
            />
            <button type="submit">Browse</button>
          </form>
        )}
      </div>
      {access.counts && (
        <>
          <Levels prefix={prefix} isTop={chosen === null && !wantsList} />
          <Unreadable problem={problem} name="The sizes" />
          {!wantsList && <Source cluster={cluster} sizes={sizes} />}
          {isListed && <KeyList key={prefix} cluster={cluster} prefix={prefix} />}
          {!isListed && sizes.isLoading && <Loading />}
          {use && use.rows.length > 0 && (
            <PrefixTable {...{ cluster, use, writes, mayRead }} isOutdated={Boolean(outdated)} />
          )}
          <WritesOverTime cluster={cluster} prefix={prefix} length={length} />
        </>
      )}
    </>
  );
}
