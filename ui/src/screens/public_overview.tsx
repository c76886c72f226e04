// What a browser gets without a login: how to log in, and the state and figures of the clusters.
import { useEffect } from "react";
import { PublicBar } from "../components/bar";
import { Block } from "../components/block";
import { Command } from "../components/command";
import { QuorumBar, quorumOf, quorumText } from "../components/quorum_bar";
import { usePageTitle } from "../components/title";
import { query } from "../data/client";
import { ME, resources, useResource } from "../data/page";
import type { ClusterStatus, CurrentMetrics, Me } from "../data/types";
import { quoted } from "../text/shell";
import { milliseconds, number, size } from "../text/units";

const LOGIN_CHECK = 3000;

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

function PublicCluster({ name }: { name: string }) {
  const status = usePublicPart<ClusterStatus>("cluster/status", name);
  const metrics = usePublicPart<CurrentMetrics>("metrics/current", name);
  // An old answer must not look like the present state.
  const known = status.problem ? undefined : status.data;
  const quorum = quorumOf(known);
  return (
    <section className="section">
      <h2>
        {name}: {known?.state ?? "unknown"}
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

export function PublicOverview({ me, command }: { me: Me; command: NonNullable<Me["local_command"]> }) {
  usePageTitle("etcd-monitor: log in");
  // The link may be opened in another tab.
  useEffect(() => {
    const timer = setInterval(() => resources.refresh(ME), LOGIN_CHECK);
    return () => clearInterval(timer);
  }, []);
  const page = location.origin + location.pathname + location.search;
  const where = command.program.startsWith("kubectl ") ? "" : " on the monitor’s host";
  const asWhom = command.program === "etcd-monitor" ? ", as the user that runs the monitor" : "";
  return (
    <div className="page">
      <PublicBar />
      <main>
        <div className="title">
          <div>
            <h1>Log in to see alerts, causes and next steps</h1>
            <p>{`Run this command${where}${asWhom}. It prints a link that logs you in and returns to this page.`}</p>
          </div>
        </div>
        <Command text={`${command.program} open ${quoted(page)}${command.flags}`} />
        {me.clusters.map(({ name }) => (
          <PublicCluster key={name} name={name} />
        ))}
      </main>
    </div>
  );
}
