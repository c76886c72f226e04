// The audit log: who logged in, changed something or was refused.
import type { FormEvent } from "react";
import { setParameters, useView } from "../address";
import { Moment } from "../components/moment";
import { MoreButton, usePages } from "../components/pages";
import { Path } from "../components/path";
import { Pick } from "../components/pick";
import { Rows } from "../components/rows";
import { Sign } from "../components/sign";
import { usePageTitle } from "../components/title";
import { MINUTE, useNow } from "../data/page";
import { useRights } from "../data/rights";
import type { AuditEntry } from "../data/types";
import { auditClient, auditFailure, auditScope, auditUser } from "../judge/audit";

const TYPES = [
  { value: "", text: "All" },
  { value: "login", text: "Logins" },
  { value: "account", text: "Accounts" },
  { value: "alert", text: "Alerts" },
  { value: "operation", text: "Operations" },
];
const RESULTS = [
  { value: "", text: "Any result" },
  { value: "failed", text: "Refused or failed" },
];

function Row({ entry, now }: { entry: AuditEntry; now: number }) {
  const failure = auditFailure(entry);
  const scope = auditScope(entry);
  const reason = entry.details.reason ?? entry.details.comment;
  return (
    <tr>
      <td className="muted">
        <Moment at={entry.at} now={now} />
      </td>
      <td className={entry.who === null ? "muted" : undefined}>{auditUser(entry)}</td>
      <td className="wrap" title={`${entry.what} ${entry.target}`}>
        <Path text={entry.text} />
        {scope && <div className="second">{scope}</div>}
        {reason && <div className="second">Reason: {reason}</div>}
      </td>
      <td className={failure ? "wrap" : "muted"}>
        {failure && <Sign tone="warn" />}
        {failure ?? "succeeded"}
      </td>
      <td className="muted">{auditClient(entry)}</td>
    </tr>
  );
}

function Entries() {
  const now = useNow(MINUTE);
  const { parameters } = useView();
  const who = parameters.get("who");
  const type = parameters.get("type");
  const failed = parameters.has("failed");
  const pages = usePages<AuditEntry>("/api/v1/audit", "entries", { q: who, type, failed: failed ? "true" : null });
  const find = (event: FormEvent<HTMLFormElement>) => {
    event.preventDefault();
    setParameters({ who: String(new FormData(event.currentTarget).get("who")).trim() || null });
  };
  return (
    <>
      <div className="tools">
        <Pick
          label="Action"
          choices={TYPES}
          value={type ?? ""}
          onPick={(value) => setParameters({ type: value || null })}
        />
        <Pick
          label="Result"
          choices={RESULTS}
          value={failed ? "failed" : ""}
          onPick={(value) => setParameters({ failed: value ? "" : null })}
        />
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
      </div>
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
          {(entry) => <Row entry={entry} now={now} />}
        </Rows>
      </table>
      <MoreButton pages={pages} empty="No matching entries in the retention period." />
    </>
  );
}

export function AuditScreen() {
  const { may, why } = useRights();
  usePageTitle("Audit log · etcd-monitor");
  return (
    <>
      <div className="title">
        <div>
          <h1>Audit log</h1>
          <p>{may("admin") ? "Logins, changes and refused requests, newest first." : why("admin")}</p>
        </div>
      </div>
      {may("admin") && <Entries />}
    </>
  );
}
