// Planned work before it starts: which members, for how long, whether it is safe now, and what is not sent meanwhile.
import { type ReactNode, useMemo, useState } from "react";
import { address } from "../../address";
import { AuthorField, saveName } from "../../components/acknowledge";
import { ActionButton, useAction } from "../../components/action";
import { Loading, ProblemText } from "../../components/block";
import { Link } from "../../components/link";
import { Name } from "../../components/name";
import { Pick } from "../../components/pick";
import { Prose } from "../../components/prose";
import { QuorumBar } from "../../components/quorum_bar";
import { ReadOnly } from "../../components/read_only";
import { Sign, toneOf } from "../../components/sign";
import { usePageTitle } from "../../components/title";
import { useMembers } from "../../data/cluster";
import { type NewMaintenance, startMaintenance, useMaintenance, useMaintenancePlan } from "../../data/maintenance";
import { MINUTE, useNow } from "../../data/page";
import { useRights } from "../../data/rights";
import type { MaintenancePlan } from "../../data/types";
import { roleText } from "../../judge/member";
import { fieldText, fieldTime, since, span } from "../../text/time";
import { UNKNOWN } from "../../text/units";
import { StillSent } from "./parts";

const LENGTHS = [
  { value: "30m", text: "30 min", minutes: 30 },
  { value: "1h", text: "1 h", minutes: 60 },
  { value: "2h", text: "2 h", minutes: 120 },
  { value: "4h", text: "4 h", minutes: 240 },
  { value: "", text: "Until …", minutes: 0 },
];
const STARTS = [
  { value: "now", text: "Now" },
  { value: "later", text: "At …" },
];

interface MembersProps {
  cluster: string;
  /** Of all members. */
  plan: MaintenancePlan;
  chosen: ReadonlySet<string>;
  onChoose: (chosen: ReadonlySet<string>) => void;
}

function Members({ cluster, plan, chosen, onChoose }: MembersProps) {
  const { members, while_stopped: outlooks, while_all_stopped: all } = plan;
  const states = useMembers(cluster).data?.members ?? [];
  const toggle = (id: string) => {
    const next = new Set(chosen);
    if (!next.delete(id)) next.add(id);
    onChoose(next);
  };
  const order = members.filter((member) => chosen.has(member.id_hex ?? ""));
  const voters = members.filter((member) => member.role !== "learner").length;
  const bar = (available: number | null) =>
    available === null ? UNKNOWN : <QuorumBar quorum={{ voters, up: available }} />;
  return (
    <table className="choice">
      <thead>
        <tr>
          <th>Stop or restart</th>
          <th>Role</th>
          <th className="num">Order</th>
          <th>Still up</th>
          <th>While it is stopped</th>
        </tr>
      </thead>
      <tbody>
        {members.map((member, index) => {
          const id = member.id_hex ?? "";
          const outlook = outlooks[index];
          return (
            <tr key={id}>
              <td>
                <label>
                  <input
                    type="checkbox"
                    checked={chosen.has(id)}
                    onChange={() => toggle(id)}
                    aria-describedby={`outlook-${id}`}
                    data-row
                  />
                  <b>
                    <Name text={member.name || id} />
                  </b>
                </label>
              </td>
              <td>{roleText(member, states)}</td>
              <td className="num">{chosen.has(id) ? order.indexOf(member) + 1 : ""}</td>
              <td>{bar(outlook?.available ?? null)}</td>
              <td className="wrap" id={`outlook-${id}`}>
                {outlook?.text ?? "Unknown."}
              </td>
            </tr>
          );
        })}
        <tr>
          <td>All at the same time</td>
          <td />
          <td />
          <td>{bar(all.available)}</td>
          <td className="wrap">{all.text ?? "Unknown."}</td>
        </tr>
      </tbody>
    </table>
  );
}

function Overlap({ id }: { id: string }) {
  const other = useMaintenance(id).data;
  const now = useNow(MINUTE);
  if (!other) return null;
  return (
    <>
      Choose other times, or change{" "}
      <Link href={address(null, "maintenance", id)}>
        the one by {other.by}, {span(Date.parse(other.starts_at), Date.parse(other.until), now)}
      </Link>
      .
    </>
  );
}

function Safety({ plan }: { plan: MaintenancePlan }) {
  return (
    <p className="safety" role="status">
      <Sign tone={toneOf(plan.judgement.tone)} />
      <b>{plan.judgement.text}</b> {plan.overlaps ? <Overlap id={plan.overlaps} /> : plan.safe.reason}
    </p>
  );
}

function Effect({ plan, end }: { plan: MaintenancePlan; end: string }) {
  return (
    <>
      <section className="section">
        <h2>Will be suppressed until {end}</h2>
        <ul className="lines">
          {plan.not_sent.map(({ rule, text }) => (
            <li key={rule} title={rule}>
              <span>
                <Prose text={text} />
              </span>
            </li>
          ))}
        </ul>
      </section>
      <StillSent work={plan} />
      <section className="section">
        <h2>In the last 7 days</h2>
        <ul className="lines">
          <li>
            <span>Would have suppressed</span>
            <span>
              {plan.notifications_7d} {plan.notifications_7d === 1 ? "notification" : "notifications"}
            </span>
          </li>
          <li>
            <span>of which critical</span>
            <span className={plan.critical_7d > 0 ? "crit" : undefined}>{plan.critical_7d}</span>
          </li>
        </ul>
      </section>
    </>
  );
}

const HOUR = 3_600_000;

/** `children` are shown above the form. */
/** The audit log shows what the request names, and people know a member by its name. */
function uniqueName(id: string, members: readonly { id_hex: string | null; name: string | null }[]): string {
  const name = members.find((member) => member.id_hex === id)?.name;
  return name && members.filter((member) => member.name === name).length === 1 ? name : id;
}

export function ChooseMaintenance({ cluster, children }: { cluster: string; children: ReactNode }) {
  usePageTitle(`Maintenance · ${cluster}`);
  const may = useRights().may("alert", cluster);
  const now = useNow();
  const [chosen, setChosen] = useState<ReadonlySet<string>>();
  const [length, setLength] = useState("1h");
  const [start, setStart] = useState("now");
  const [times, setTimes] = useState(() => {
    const minute = Math.ceil(now / MINUTE) * MINUTE;
    return { start: minute + HOUR, end: minute + 2 * HOUR };
  });
  const isLater = start === "later";
  const begins = isLater ? times.start : now;
  const ends =
    length === "" ? times.end : begins + (LENGTHS.find((each) => each.value === length)?.minutes ?? 0) * MINUTE;
  const all = useMaintenancePlan(useMemo(() => (may ? { cluster, for: "1h" } : null), [may, cluster]));
  const ids = all.plan?.members.map((member) => member.id_hex ?? "") ?? [];
  const members = chosen ? ids.filter((id) => chosen.has(id)) : ids;
  const wanted: NewMaintenance = {
    cluster,
    ...(members.length < ids.length ? { members: members.map((id) => uniqueName(id, all.plan?.members ?? [])) } : {}),
    ...(isLater && !Number.isNaN(times.start) ? { starts_at: new Date(times.start).toISOString() } : {}),
    ...(length === "" ? { until: Number.isNaN(times.end) ? "" : new Date(times.end).toISOString() } : { for: length }),
  };
  const { plan, problem: refusal } = useMaintenancePlan(may && members.length > 0 ? wanted : null);
  const send = useAction(async (form) => {
    const by = String(form.get("by") ?? "");
    if (by) saveName(by);
    const reason = String(form.get("reason") ?? "");
    await startMaintenance({ ...wanted, ...(reason ? { reason } : {}), ...(by ? { by } : {}) });
    // The form stays on the page, and must not offer the same maintenance again.
    if (isLater) setStart("now");
  });
  const time = (name: "start" | "end", text: string) => (
    <label>
      {text}
      <input
        type="datetime-local"
        required
        min={fieldText(now)}
        value={Number.isNaN(times[name]) ? "" : fieldText(times[name])}
        onChange={(event) => setTimes({ ...times, [name]: fieldTime(event.target.value) })}
      />
    </label>
  );
  const end = Number.isNaN(ends) ? "…" : since(ends, now);
  return (
    <>
      <div className="title">
        <div>
          <h1>Start maintenance on {cluster}</h1>
          <p>Alerts caused by the maintenance are suppressed. All others are still sent.</p>
          <ReadOnly action="alert" cluster={cluster} />
        </div>
      </div>
      {children}
      {may && (
        <div className="split maintenance">
          <form onSubmit={send.start} aria-label="Maintenance">
            <section className="section">
              <h2>Members</h2>
              {all.plan ? (
                <Members cluster={cluster} plan={all.plan} chosen={new Set(members)} onChoose={setChosen} />
              ) : (
                <>
                  <ProblemText problem={all.problem} />
                  {!all.problem && <Loading />}
                </>
              )}
              {plan && members.length > 0 && <Safety plan={plan} />}
              {all.plan && members.length === 0 && <p className="safety">Select at least one member.</p>}
            </section>
            <div className="fields">
              <div>
                <p className="label">Start</p>
                <Pick label="Start" choices={STARTS} value={start} onPick={setStart} />
              </div>
              {isLater && time("start", "Start at")}
              <div>
                <p className="label">Maximum duration</p>
                <Pick label="Maximum duration" choices={LENGTHS} value={length} onPick={setLength} />
              </div>
              {length === "" && time("end", "End at")}
              <label className="long">
                Reason
                <input name="reason" placeholder="etcd 3.6.12 to 3.6.13" />
              </label>
              <AuthorField />
            </div>
            <ProblemText problem={send.problem ?? refusal} />
            <p className="actions">
              <ActionButton
                action={send}
                type="submit"
                className="first"
                disabled={!plan || Boolean(plan.overlaps) || members.length === 0}
              >
                {isLater ? `Schedule maintenance until ${end}` : `Start maintenance until ${end}`}
              </ActionButton>
            </p>
          </form>
          <div className="aside">{plan ? <Effect plan={plan} end={end} /> : !refusal && <Loading />}</div>
        </div>
      )}
    </>
  );
}
