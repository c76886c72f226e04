// What applications can still do while a cluster has no leader or no quorum.
import { query } from "../data/client";
import { useResource } from "../data/page";
import type { Member, WhatIf } from "../data/types";
import { nameOf, type Tone } from "../judge/member";
import { list } from "../text/units";
import { Block } from "./block";
import { Sign } from "./sign";

interface Row {
  tone: Tone;
  what: string;
  state: string;
}

const MAX_NAMES = 2;

/** "ledger-1", "3 members" */
const namesOf = (members: readonly Member[]) =>
  members.length <= MAX_NAMES ? list(members.map(nameOf)) : `${members.length} members`;

/** `members`: those that are up. Pure. */
export function worksOf(answer: WhatIf, members: readonly Member[]): Row[] {
  const { writes, linearizable_reads: current, serializable_reads: old } = answer;
  const row = (works: boolean, what: string): Row => ({
    tone: works ? "ok" : "crit",
    what,
    state: works ? "work" : "fail",
  });
  const names = members.length > 0 ? ` from ${namesOf(members)}` : "";
  return [
    row(writes, "Writes, leases, locks and elections"),
    row(current, "Linearizable reads (the client default)"),
    old && !current
      ? { tone: "warn", what: `Serializable reads${names}`, state: "work, but may be stale" }
      : row(old, "Serializable reads"),
    ...(writes ? [] : [{ tone: old ? "warn" : "crit", what: "Watches", state: "receive no events" } as const]),
  ];
}

export function Works({ cluster, members }: { cluster: string; members: readonly Member[] }) {
  const answer = useResource<WhatIf>(query("/api/v1/cluster/whatif", { cluster }), {
    every: 30_000,
    topics: ["status"],
  });
  return (
    <section>
      <h2>Impact on applications</h2>
      <Block of={answer}>
        {(data) => (
          <table className="works">
            <tbody>
              {worksOf(
                data,
                members.filter((member) => member.responds || member.state === "out_of_reach"),
              ).map(({ tone, what, state }) => (
                <tr key={what}>
                  <td>
                    <Sign tone={tone} />
                    {what}
                  </td>
                  <td className="num">{tone === "crit" ? <b className="crit">{state}</b> : state}</td>
                </tr>
              ))}
            </tbody>
          </table>
        )}
      </Block>
    </section>
  );
}
