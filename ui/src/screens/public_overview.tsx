// What a browser gets without a login: the state and figures of the clusters.
import { useCallback, useEffect, useState } from "react";
import { Block } from "../components/block";
import { QuorumBar, quorumOf, quorumText } from "../components/quorum_bar";
import { Sign, toneOf } from "../components/sign";
import { query } from "../data/client";
import { useResource } from "../data/page";
import type { ClusterStatus, CurrentMetrics, Headline } from "../data/types";
import { PUBLIC_ORDER, publicStateOf } from "../judge/public_state";
import { milliseconds, number, size } from "../text/units";

/** The fragment is not sent. It keeps these answers apart from the full ones that follow a login. */
function usePublicPart<T>(page: string, cluster: string) {
  return useResource<T>(`${query(`/api/v1/${page}`, { cluster })}#public`, { every: 5000, isPublic: true });
}

function MemberFigures({ metrics, leader }: { metrics: CurrentMetrics; leader: string | null }) {
  const members = [...metrics.members].sort((a, b) => a.name.localeCompare(b.name));
  return (
    <table>
      <thead>
        <tr>
          <th>Member</th>
          <th>Responds</th>
          <th className="num">Reads/s</th>
          <th className="num">Writes/s</th>
          <th className="num">Fsync p99, ms</th>
          <th className="num">Database</th>
        </tr>
      </thead>
      <tbody>
        {members.map(({ name, metrics: values }) => (
          <tr key={name}>
            <td>
              <b>{name}</b> {name === leader && "leader"}
            </td>
            <td>{values.up == null ? "unknown" : values.up > 0 ? "yes" : "no"}</td>
            <td className="num">{number(values.read_requests_per_second)}</td>
            <td className="num">{number(values.write_requests_per_second)}</td>
            <td className="num">{milliseconds(values.wal_fsync_p99_seconds)}</td>
            <td className="num">{size(values.db_size_bytes)}</td>
          </tr>
        ))}
      </tbody>
    </table>
  );
}

function PublicCluster({ name, onTone }: { name: string; onTone: (name: string, tone: Headline["tone"]) => void }) {
  const status = usePublicPart<ClusterStatus>("cluster/status", name);
  const metrics = usePublicPart<CurrentMetrics>("metrics/current", name);
  // An old answer must not look like the present state.
  const known = status.problem ? undefined : status.data;
  const quorum = quorumOf(known);
  const { text, tone } = publicStateOf(known, metrics.problem ? undefined : metrics.data);
  useEffect(() => onTone(name, tone), [name, tone, onTone]);
  return (
    <section className="section">
      <h2>
        <Sign tone={toneOf(tone)} /> {name}: {text}
      </h2>
      <p>
        <QuorumBar quorum={quorum} /> <span aria-hidden="true">{quorumText(quorum)}</span>
      </p>
      <Block of={metrics} name="The members">
        {(data) => <MemberFigures metrics={data} leader={known?.leader ?? null} />}
      </Block>
    </section>
  );
}

/** The worst come first. */
export function PublicOverview({ clusters }: { clusters: readonly string[] }) {
  const [tones, setTones] = useState<ReadonlyMap<string, Headline["tone"]>>(new Map());
  const setTone = useCallback(
    (name: string, tone: Headline["tone"]) => setTones((all) => new Map(all).set(name, tone)),
    [],
  );
  const rank = (name: string) => PUBLIC_ORDER.indexOf(tones.get(name) ?? "unknown");
  return [...clusters]
    .sort((a, b) => rank(a) - rank(b))
    .map((name) => <PublicCluster key={name} name={name} onTone={setTone} />);
}
