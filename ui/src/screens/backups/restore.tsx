// The commands that restore the cluster, or get a key or a prefix back as it was at a time.
import { useMemo, useState } from "react";
import { Command } from "../../components/command";
import { Sign } from "../../components/sign";
import { useNow } from "../../data/page";
import type { Backups } from "../../data/types";
import { doubtAbout, latestTime, type Period, periodsOf, withBackup, withValues } from "../../judge/change_log";
import { fieldText, fieldTime, moment, parse, zone } from "../../text/time";

const EFFECT = "The command only writes the plan. Running that plan stops etcd and replaces all of its data:";

const PURPOSES = {
  get: "Read the key as it was (read-only):",
  revert: "Undo the changes to this key or prefix since then. The command shows its plan before it writes:",
  restore: `Plan a restore of the whole cluster to that time. ${EFFECT}`,
};

interface Props {
  commands: NonNullable<Backups["point_in_time_commands"]>;
  periods: readonly Period[];
  now: number;
}

function PointInTime({ commands, periods, now }: Props) {
  // There is no default: the latest time may be after the accident.
  const [field, setField] = useState("");
  const latest = latestTime(periods);
  const [key, setKey] = useState("");
  const time = fieldTime(field);
  const doubt = Number.isNaN(time) ? null : doubtAbout(time, periods);
  return (
    <section className="section" aria-label="Point-in-time recovery">
      <h2>Point-in-time recovery</h2>
      <div className="point-in-time">
        <label>
          Time ({zone(Number.isNaN(time) ? now : time)})
          <input type="datetime-local" step={1} value={field} onChange={(event) => setField(event.target.value)} />
        </label>
        <button type="button" disabled={latest === undefined} onClick={() => setField(fieldText(latest ?? now, true))}>
          Latest
        </button>
        <label>
          Key or prefix
          <input value={key} spellCheck={false} autoCapitalize="off" onChange={(event) => setKey(event.target.value)} />
        </label>
      </div>
      <p className="warn" role="status">
        {doubt && <Sign tone="warn" />}
        {doubt}
      </p>
      {(["get", "revert", "restore"] as const).map((name) => (
        <div key={name}>
          <p className="second">{PURPOSES[name]}</p>
          <Command text={withValues(commands[name], key, time)} />
        </div>
      ))}
    </section>
  );
}

/** The link of a backup may be far below the commands. */
const reveal = (section: HTMLElement | null) => section?.scrollIntoView({ block: "nearest" });

/** `name`: of the backup to restore; empty: the latest state. */
export function Restore({ page, name }: { page: Backups; name: string }) {
  const now = useNow(10_000);
  const { changes, point_in_time_commands: commands } = page;
  const chosen = page.backups.find((backup) => backup.name === name);
  const command = name ? chosen && commands && withBackup(commands.restore, chosen) : page.restore_command;
  const state = chosen
    ? `the backup of ${moment(parse(chosen.taken_at) ?? now, now)}, without the writes after it`
    : "the latest state that is stored";
  const periods = useMemo(() => (changes.covered.length > 0 ? periodsOf(changes, now) : []), [changes, now]);
  return (
    <section className="restore" aria-label="Restore" ref={reveal}>
      <div className="half">
        <h2>
          Restore <small>run these commands on the monitor’s host</small>
        </h2>
        <p className="second">
          {command ? `Plan a restore of the whole cluster to ${state}. ${EFFECT}` : `There is no backup ${name}.`}
        </p>
        {command && <Command text={command} />}
        {page.backups.some((backup) => backup.encryption) && (
          <p className="second">
            Encrypted backups need your secret key. First run <code>export AGE_KEY_FILE=/path/to/key</code>.
          </p>
        )}
        {!name && commands && periods.length > 0 && <PointInTime commands={commands} periods={periods} now={now} />}
      </div>
    </section>
  );
}
