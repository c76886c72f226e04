// The audit log: who logged in, changed something or was refused.
import type { FormEvent } from "react";
import { setParameters, useView } from "../address";
import { Moment } from "../components/moment";
import { MoreButton, usePages } from "../components/pages";
import { Path } from "../components/path";
import { Rows } from "../components/rows";
import { Sign } from "../components/sign";
import { usePageTitle } from "../components/title";
import { MINUTE, useNow } from "../data/page";
import { useRights } from "../data/rights";
import type { AuditEntry } from "../data/types";
import { UNKNOWN } from "../text/units";

// Releases up to 0.8.0 recorded dry runs. These routes answer them with 200, and a real change with 201.
const WITH_DRY_RUN = ["/api/v1/silences", "/api/v1/maintenance"];

// The monitor records a change without a login as made by "an operator". A refused request may come from anyone.
const unnamed = ({ status }: AuditEntry) => (status !== null && status >= 400 ? "anonymous" : "an operator");

function Result({ entry: { what, target, status, why } }: { entry: AuditEntry }) {
  if (what === "POST" && status === 200 && WITH_DRY_RUN.includes(target)) return <span className="muted">dry run</span>;
  // Changes from the command line have no status.
  const isAnswered = status === null || status < 400;
  if (isAnswered && !why) return <>succeeded</>;
  return (
    <>
      <Sign tone="warn" />
      {isAnswered ? "failed" : `${status < 500 ? "refused" : "failed"} (${status})`}
      {why && `: ${why}`}
    </>
  );
}

function Entries({ who }: { who: string | null }) {
  const now = useNow(MINUTE);
  const pages = usePages<AuditEntry>("/api/v1/audit", "entries", { q: who });
  return (
    <>
      <table className="audit">
        <thead>
          <tr>
            <th>Time</th>
            <th>User</th>
            <th>Action</th>
            <th>Result</th>
            <th>Client address</th>
          </tr>
        </thead>
        <Rows rows={pages.rows} columns={5} height={33} keyOf={(entry) => entry.id}>
          {(entry) => (
            <tr>
              <td className="muted">
                <Moment at={entry.at} now={now} />
              </td>
              <td title={entry.how ?? undefined}>{entry.who ?? <span className="muted">{unnamed(entry)}</span>}</td>
              <td className="wrap">
                {entry.what}{" "}
                <code>
                  <Path text={entry.target} />
                </code>
              </td>
              <td className="wrap">
                <Result entry={entry} />
              </td>
              <td>{entry.remote || UNKNOWN}</td>
            </tr>
          )}
        </Rows>
      </table>
      <MoreButton pages={pages} empty="No matching entries in the retention period." />
    </>
  );
}

export function AuditScreen() {
  const { may, why } = useRights();
  const who = useView().parameters.get("who");
  usePageTitle("Audit log · etcd-monitor");
  const find = (event: FormEvent<HTMLFormElement>) => {
    event.preventDefault();
    setParameters({ who: String(new FormData(event.currentTarget).get("who")).trim() || null });
  };
  return (
    <>
      <div className="title">
        <div>
          <h1>Audit log</h1>
          <p>{may("admin") ? "Logins, changes and refused requests, newest first." : why("admin")}</p>
        </div>
        {may("admin") && (
          <form className="push" onSubmit={find}>
            <input
              name="who"
              key={who}
              data-key="/"
              defaultValue={who ?? ""}
              placeholder="User"
              aria-label="User"
              className="find"
            />
            <button type="submit">Filter</button>
          </form>
        )}
      </div>
      {may("admin") && <Entries who={who} />}
    </>
  );
}
