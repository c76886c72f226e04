// Planned work: the one that runs, else a form for a new one, with the scheduled and the earlier ones.
import { address } from "../address";
import { Block } from "../components/block";
import { Link } from "../components/link";
import { Moment } from "../components/moment";
import { Name } from "../components/name";
import { usePageTitle } from "../components/title";
import { isCancelled, useMaintenance, useMaintenanceList } from "../data/maintenance";
import { MINUTE, useNow } from "../data/page";
import type { Maintenance } from "../data/types";
import { wordsOf } from "../judge/headline";
import { since } from "../text/time";
import { ChooseMaintenance } from "./maintenance/choose";
import { FinishedMaintenance } from "./maintenance/finished";
import { RunningMaintenance } from "./maintenance/running";

const isOpen = ({ state }: Maintenance) => state !== "ended";

interface ListProps {
  rows: readonly Maintenance[];
  title: string;
  withCluster: boolean;
}

function List({ rows, title, withCluster }: ListProps) {
  const now = useNow(MINUTE);
  if (rows.length === 0) return null;
  return (
    <section className="section">
      <h2>{title}</h2>
      <table className="maintenances">
        <thead>
          <tr>
            <th>Start</th>
            <th>End</th>
            {withCluster && <th>Cluster</th>}
            <th>Result</th>
            <th>Started by</th>
            <th>Reason</th>
          </tr>
        </thead>
        <tbody>
          {rows.map((work) => {
            const { text, impact } = wordsOf(work.headline, now);
            return (
              <tr key={work.id}>
                <td>
                  <Moment at={work.starts_at} now={now} text={since} />
                </td>
                {isCancelled(work) ? (
                  <td>Cancelled</td>
                ) : (
                  <td data-before="to">
                    <Moment at={work.ended_at ?? work.until} now={now} text={since} />
                  </td>
                )}
                {withCluster && (
                  <td>
                    <Name text={work.cluster} />
                  </td>
                )}
                <td className="wrap">
                  <Link href={address(null, "maintenance", work.id)} data-row>
                    {text} {impact}
                  </Link>
                </td>
                <td data-before="by">{work.by}</td>
                <td className="wrap">{work.reason ?? ""}</td>
              </tr>
            );
          })}
        </tbody>
      </table>
    </section>
  );
}

function OfCluster({ cluster, rows }: { cluster: string; rows: readonly Maintenance[] }) {
  const running = rows.find((work) => work.state === "running");
  const planned = rows.filter((work) => work.state === "planned").reverse();
  const scheduled = <List rows={planned} title="Scheduled maintenance" withCluster={false} />;
  return (
    <>
      {running ? (
        <>
          <RunningMaintenance work={running} />
          {scheduled}
        </>
      ) : (
        <ChooseMaintenance cluster={cluster}>{scheduled}</ChooseMaintenance>
      )}
      <List rows={rows.filter((work) => !isOpen(work))} title="Past maintenance" withCluster={false} />
    </>
  );
}

function OfAll({ rows }: { rows: readonly Maintenance[] }) {
  usePageTitle("Maintenance");
  return (
    <>
      <div className="title">
        <div>
          <h1>Maintenance</h1>
          <p>Planned work on clusters. To start maintenance, choose a cluster first.</p>
        </div>
      </div>
      {rows.length === 0 && <p className="section">No maintenance has been scheduled yet.</p>}
      <List rows={rows.filter(isOpen)} title="Active and scheduled" withCluster />
      <List rows={rows.filter((work) => !isOpen(work))} title="Past maintenance" withCluster />
    </>
  );
}

export function MaintenanceScreen({ cluster }: { cluster: string | null }) {
  const answer = useMaintenanceList(cluster);
  return (
    <Block of={answer} name="Planned work">
      {({ maintenance }) =>
        cluster === null ? <OfAll rows={maintenance} /> : <OfCluster cluster={cluster} rows={maintenance} />
      }
    </Block>
  );
}

/** One maintenance, which may have ended. */
export function OneMaintenance({ id }: { id: string }) {
  return (
    <Block of={useMaintenance(id)} name="This maintenance">
      {(work) => (isOpen(work) ? <RunningMaintenance work={work} /> : <FinishedMaintenance work={work} />)}
    </Block>
  );
}
