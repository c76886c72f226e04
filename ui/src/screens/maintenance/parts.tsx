// What the pages of planned work have in common: the members in their order, and what is sent.
import { address } from "../../address";
import { ActiveSilences } from "../../components/active_silences";
import { Link } from "../../components/link";
import { Moment } from "../../components/moment";
import { Name } from "../../components/name";
import { Prose } from "../../components/prose";
import { Sign } from "../../components/sign";
import type { MaintainedMember, Maintenance } from "../../data/types";
import type { Tone } from "../../judge/member";
import { exact, integer, UNKNOWN } from "../../text/units";

const STATES: Record<MaintainedMember["state"], [Tone, string]> = {
  waits: ["info", "waiting"],
  next: ["info", "next"],
  stopped: ["warn", "stopped"],
  catches_up: ["warn", "catching up"],
  done: ["ok", "done"],
};

export const isWorkedOn = ({ state }: MaintainedMember) => state === "stopped" || state === "catches_up";

function Row({ cluster, member, now }: { cluster: string; member: MaintainedMember; now: number }) {
  const [tone, text] = STATES[member.state];
  const isBusy = isWorkedOn(member);
  return (
    <tr className={isBusy ? "tint-warn" : undefined}>
      <td>
        <Sign tone={tone} />
        <Link href={address(cluster, "members", member.id_hex ?? "")} data-row>
          <b>
            <Name text={member.name || (member.id_hex ?? UNKNOWN)} />
          </b>
        </Link>
      </td>
      <td>{member.role === "leader" ? <b>leader</b> : member.role}</td>
      <td>{isBusy ? <b className="warn">{text}</b> : member.state === "next" ? <b>{text}</b> : text}</td>
      <td className="num">
        <Moment at={member.stopped_at} now={now} />
      </td>
      <td className="num">{exact(member.down_seconds)}</td>
      <td className="num">{integer(member.behind)}</td>
      <td>{member.version ?? UNKNOWN}</td>
    </tr>
  );
}

export function WorkTable({ work, now }: { work: Maintenance; now: number }) {
  return (
    <section className="section">
      <h2>
        Members <small>in restart order</small>
      </h2>
      <table className="work">
        <thead>
          <tr>
            <th>Member</th>
            <th>Role</th>
            <th>State</th>
            <th className="num">Stopped at</th>
            <th className="num">Down for</th>
            <th className="num">
              Lag
              <br />
              entries
            </th>
            <th>Version</th>
          </tr>
        </thead>
        <tbody>
          {work.members.map((member) => (
            <Row key={member.id_hex} cluster={work.cluster} member={member} now={now} />
          ))}
        </tbody>
      </table>
    </section>
  );
}

/** The newest first. */
export function Suppressed({ work, title, now }: { work: Maintenance; title: string; now: number }) {
  return (
    <section className="section">
      <h2>
        {title} <small>{work.suppressed.length}</small>
      </h2>
      {work.suppressed.length === 0 && <p className="second">No alerts were suppressed.</p>}
      <ol className="tape">
        {[...work.suppressed].reverse().map(({ at, alert_id: id, resolved, text }) => (
          <li key={`${at} ${id} ${resolved}`}>
            <Moment at={at} now={now} />
            <Sign tone={resolved ? "ok" : "info"} />
            <span>
              <Prose text={text} />
            </span>
          </li>
        ))}
      </ol>
    </section>
  );
}

export const StillSent = ({ work }: { work: Pick<Maintenance, "cluster" | "still_sent"> }) => (
  <section className="section">
    <h2>Still sent</h2>
    <ActiveSilences cluster={work.cluster} />
    <ul className="lines">
      {work.still_sent.map((text) => (
        <li key={text}>{text}</li>
      ))}
    </ul>
  </section>
);
