// Round trips between members. The sides of a partition stand together, so that a split is visible as one.
import { Fragment, memo } from "react";
import type { Member, Peer, Peers } from "../data/types";
import { byName, isDown, nameOf } from "../judge/member";
import { digits } from "../text/units";

const MAX_MEMBERS = 9;

interface Props {
  peers: Peers;
  members: readonly Member[];
  groups: readonly (readonly string[])[];
}

function Cell({ peer, down }: { peer: Peer | undefined; down: boolean }) {
  if (!peer || peer.state === "self") return <td className="self">·</td>;
  if (down) return <td className="down">down</td>;
  if (peer.state === "cut") return <td className="cut">✕ cut</td>;
  if (peer.state === "suspect") return <td className="maybe">cut?</td>;
  if (peer.state === "unknown" || peer.rtt_ms === null)
    return <td className="down">{peer.state === "up" ? "up" : "?"}</td>;
  const heat = peer.rtt_ms > 10 ? "heat3" : peer.rtt_ms > 1 ? "heat2" : undefined;
  return <td className={heat}>{digits(peer.rtt_ms, 2)}</td>;
}

/** The members in the order of their sides. */
function sidesOf({ peers, groups }: Props): Peers["matrix"][] {
  const rows = byName(peers.matrix);
  if (groups.length < 2) return [rows];
  const sides = groups.map((group) => rows.filter((row) => group.includes(row.name)));
  const rest = rows.filter((row) => !groups.flat().includes(row.name));
  return [...sides, rest].filter((side) => side.length > 0);
}

export const PeerMatrix = memo(function PeerMatrix(props: Props) {
  const sides = sidesOf(props);
  const columns = sides.flat();
  const down = new Set(props.members.filter(isDown).map((member) => member.id_hex));
  const isDownPair = (row: string | null, column: string | null) => down.has(row) || down.has(column);
  const hasTrouble = (row: Peers["matrix"][number]) =>
    row.peers.some((peer) => peer.state === "cut" || peer.state === "suspect");
  const shown = (row: Peers["matrix"][number]) => columns.length <= MAX_MEMBERS || hasTrouble(row);
  if (!columns.some(shown)) {
    const areUp = columns.every((row) => row.peers.every((peer) => peer.state === "up" || peer.state === "self"));
    const text = areUp ? "are up" : "may be up: no link failure was detected";
    return (
      <p className="second">
        All links between the {columns.length} members {text}.
      </p>
    );
  }
  return (
    <table className="matrix">
      <thead>
        <tr>
          <th>from \ to</th>
          {sides.map((side, index) => (
            <Fragment key={side[0]?.id_hex}>
              {index > 0 && <td className="gap" />}
              {side.map((column) => (
                <th key={column.id_hex} scope="col">
                  {nameOf(column)}
                </th>
              ))}
            </Fragment>
          ))}
        </tr>
      </thead>
      {sides.map((side) => (
        <tbody key={side[0]?.id_hex}>
          {side.filter(shown).map((row) => (
            <tr key={row.id_hex}>
              <th scope="row">{nameOf(row)}</th>
              {sides.map((other, index) => (
                <Fragment key={other[0]?.id_hex}>
                  {index > 0 && <td className="gap" />}
                  {other.map((column) => (
                    <Cell
                      key={column.id_hex}
                      peer={row.peers.find((peer) => peer.id_hex === column.id_hex)}
                      down={isDownPair(row.id_hex, column.id_hex)}
                    />
                  ))}
                </Fragment>
              ))}
            </tr>
          ))}
        </tbody>
      ))}
    </table>
  );
});
