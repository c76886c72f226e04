// Backups of a cluster: what a restore would lose, how long it takes, and which backups were tried.
import { useState } from "react";
import { setParameters, useView, withParameters } from "../address";
import { Block, Unreadable } from "../components/block";
import { Command } from "../components/command";
import { EventList } from "../components/event_list";
import { Figures } from "../components/figures";
import { Link } from "../components/link";
import { Moment } from "../components/moment";
import { Prose } from "../components/prose";
import { Question } from "../components/question";
import { ReadOnly } from "../components/read_only";
import { Sign } from "../components/sign";
import { usePageTitle } from "../components/title";
import { change, query } from "../data/client";
import { useEvents } from "../data/cluster";
import { MINUTE, resources, useNow, useRefresh, useResource } from "../data/page";
import { useRights } from "../data/rights";
import type { BackupRecord, Backups, Deletions } from "../data/types";
import { proofOf, restoreTitle, TONES, verificationText } from "../judge/backup";
import { since } from "../text/time";
import { integer, size } from "../text/units";
import { ChangeLogSection } from "./backups/change_log";
import { Restore } from "./backups/restore";

const PATH = "/api/v1/backups";

function Row({ backup, now }: { backup: BackupRecord; now: number }) {
  const { verification } = backup;
  const proof = proofOf(verification);
  return (
    <tr>
      <td>
        <Moment at={backup.taken_at} now={now} />
        {TONES[verification.state] !== "crit" && (
          <div>
            <Link href={withParameters({ restore: backup.name })} data-row>
              Restore<span className="hidden"> {backup.name}</span>
            </Link>
          </div>
        )}
      </td>
      <td className="wrap">
        <Sign tone={TONES[verification.state]} />
        <Prose text={verificationText(verification)} />
        {proof && (
          <div className="second">
            <Sign tone={proof.tone} />
            {proof.text}
          </div>
        )}
      </td>
      <td className="num">{size(backup.bytes)}</td>
      <td className="num">{integer(backup.keys)}</td>
      <td className="num">{backup.revision}</td>
      <td>{backup.member}</td>
      <td>
        <code>{backup.name}</code>
        {backup.encryption && <div className="second">encrypted</div>}
        {backup.reason && <div className="second">after a {backup.reason.replace("_", " ")}</div>}
        {backup.for_change_log && <div className="second">for the change log</div>}
      </td>
    </tr>
  );
}

const FIRST_BACKUPS = 5;

function BackupTable({ backups, now }: { backups: readonly BackupRecord[]; now: number }) {
  const [showsAll, setShowsAll] = useState(false);
  const hasFailed = ({ verification }: BackupRecord) =>
    TONES[verification.state] === "crit" || verification.changes?.state === "failed";
  const shown = backups.filter((backup, index) => showsAll || index < FIRST_BACKUPS || hasFailed(backup));
  return (
    <section className="section">
      <h2>Backups</h2>
      <table className="backups">
        <thead>
          <tr>
            <th>Taken</th>
            <th>Verification</th>
            <th className="num">Size</th>
            <th className="num">Keys</th>
            <th className="num">Revision</th>
            <th>Member</th>
            <th>File</th>
          </tr>
        </thead>
        <tbody>
          {shown.map((backup) => (
            <Row key={backup.name} backup={backup} now={now} />
          ))}
        </tbody>
      </table>
      {shown.length < backups.length && (
        <button type="button" onClick={() => setShowsAll(true)}>
          Show all {backups.length} backups
        </button>
      )}
    </section>
  );
}

function Schedule({ page, now }: { page: Backups; now: number }) {
  return (
    <p>
      {page.location ? (
        <>
          Stored in <code>{page.location}</code>.{" "}
        </>
      ) : page.watched ? (
        <>
          The monitor watches the snapshots of another program in <code>{page.watched.directory}</code>.{" "}
        </>
      ) : (
        <Prose text="Backups are off. To turn them on, set `backup.directory` or `backup.s3` in the configuration. " />
      )}
      {page.activity === "backup" && "A backup is in progress. "}
      {page.activity === "verification" && "A test restore is in progress. "}
      {!page.activity && page.next && (
        <>
          Next backup: <Moment at={page.next} now={now} text={since} />.
        </>
      )}
    </p>
  );
}

function BackUpNow({ page: { cluster, location, activity } }: { page: Backups }) {
  const { may } = useRights();
  useRefresh(activity ? PATH : null);
  if (!location || activity === "backup") return null;
  if (!may("operate", cluster)) return <ReadOnly action="operate" cluster={cluster} />;
  const start = async () => {
    await change("POST", query(PATH, { cluster }));
    resources.refresh(PATH);
  };
  return (
    <Question
      text="Back up now"
      title={`Back up ${cluster} now?`}
      effect="The monitor takes a snapshot from one member. Retention applies as usual, so the oldest backup may be deleted."
      confirm="Start the backup"
      onConfirm={start}
      className="first"
    />
  );
}

const FIRST_DELETIONS = 3;

/** The browser looks for the fragment before the section is drawn. */
function scrollIfLinked(section: HTMLElement | null): void {
  if (section && location.hash === `#${section.id}`) section.scrollIntoView();
}

function Deletion({ deletion, now }: { deletion: Deletions["deletions"][number]; now: number }) {
  const { folder, restored_at: restored } = deletion;
  return (
    <div>
      <p>
        <Sign tone={restored ? "ok" : deletion.backup || deletion.in_change_log ? "info" : "warn"} />
        Noticed at <Moment at={deletion.at} now={now} /> · {restored ? deletion.summary : <b>{deletion.summary}</b>}
      </p>
      {restored ? (
        <p className="second">
          <b>Restored:</b> at <Moment at={restored} now={now} />, all deleted keys existed again.
        </p>
      ) : (
        <>
          <p className="second">
            <Prose text={deletion.recovery} /> To{" "}
            {deletion.target || folder ? "undo the deletion" : "see what can be restored"}, run this on the monitor’s
            host:
          </p>
          <Command text={deletion.command} />
        </>
      )}
    </div>
  );
}

function DeletionList({ cluster, now }: { cluster: string; now: number }) {
  const path = query("/api/v1/kv/deletions", { cluster });
  const { data, problem } = useResource<Deletions>(path, { every: 10_000, topics: ["event"] });
  const [showsAll, setShowsAll] = useState(false);
  if (!data) return <Unreadable problem={problem} name="The deletions" />;
  const shown = showsAll ? data.deletions : data.deletions.slice(0, FIRST_DELETIONS);
  const offersSearch = shown.some(({ command, restored_at }) => command === data.search_command && !restored_at);
  return (
    <section id="deletions" ref={scrollIfLinked} className="section half">
      <h2>Deletions</h2>
      {shown.map((deletion) => (
        <Deletion key={`${deletion.revision} ${deletion.target}`} deletion={deletion} now={now} />
      ))}
      {shown.length < data.deletions.length && (
        <button type="button" onClick={() => setShowsAll(true)}>
          Show all {data.deletions.length} deletions
        </button>
      )}
      {/* The active monitor of a fleet may be a release without this command. */}
      {data.search_command && !offersSearch && (
        <>
          <p className="second">
            The monitor lists only mass deletions, and those of Kubernetes namespaces and CRDs. To find any other
            deletion and its undo command, run this on the monitor’s host:
          </p>
          <Command text={data.search_command} />
        </>
      )}
    </section>
  );
}

/** For users who may not see the names of keys. */
function DeletionEvents({ cluster, now }: { cluster: string; now: number }) {
  const { why } = useRights();
  const { data, problem } = useEvents({ cluster, type: "keys_deleted", limit: FIRST_DELETIONS });
  if (!data) return <Unreadable problem={problem} name="The deletions" />;
  if (data.events.length === 0) return null;
  return (
    <section className="section half">
      <h2>Deletions</h2>
      <p className="second">The names are hidden. {why("keys")}</p>
      <EventList events={data.events} now={now} empty="" />
    </section>
  );
}

export function BackupsScreen({ cluster }: { cluster: string }) {
  const now = useNow(MINUTE);
  const answer = useResource<Backups>(query(PATH, { cluster }), { every: 10_000, topics: ["event"] });
  const restored = useView().parameters.get("restore");
  const isRestoring = restored !== null;
  const { known, may } = useRights();
  const RecentDeletions = may("keys", cluster) ? DeletionList : DeletionEvents;
  usePageTitle(`Backups · ${cluster}`);
  return (
    <Block of={answer}>
      {(page) => {
        const [title, rest] = restoreTitle(page);
        return (
          <>
            <div className="title">
              <div>
                <h1>
                  <Figures text={title} />{" "}
                  <span>
                    <Figures text={rest} />
                  </span>
                </h1>
                <Schedule page={page} now={now} />
                {page.last_error && (
                  <p className="crit">
                    <Sign tone="crit" />
                    The last backup failed: <Prose text={page.last_error} />
                  </p>
                )}
              </div>
              <div className="push">
                {page.restore_command && (
                  <button
                    type="button"
                    aria-pressed={isRestoring}
                    onClick={() => setParameters({ restore: isRestoring ? null : "" }, true)}
                  >
                    Restore
                  </button>
                )}
                <BackUpNow page={page} />
              </div>
            </div>
            {isRestoring && page.restore_command && <Restore key={restored} page={page} name={restored} />}
            {known && <RecentDeletions cluster={cluster} now={now} />}
            {page.backups.length > 0 && <BackupTable backups={page.backups} now={now} />}
            {page.location && <ChangeLogSection log={page.changes} />}
          </>
        );
      }}
    </Block>
  );
}
