// The monitor itself, the user of this page, the channels, and the configuration.
import { useState } from "react";
import { address } from "../address";
import { Block } from "../components/block";
import { HistoryNote } from "../components/history_note";
import { Link } from "../components/link";
import { Monitors } from "../components/monitors";
import { setShortcutsOff, shortcutsAreOff } from "../components/shortcuts";
import { Sign, toneOf } from "../components/sign";
import { usePageTitle } from "../components/title";
import { THIS_MONITOR, useAlerts, useChannels, useConfiguration, useMe } from "../data/cluster";
import { useHistoryStatus } from "../data/history";
import { loginAddress, useResource } from "../data/page";
import { useRights } from "../data/rights";
import { onMonitor } from "../data/root";
import { setTimesUtc, timesAreUtc } from "../data/settings";
import type { Health, HistoryStatus } from "../data/types";
import { channelsSummary } from "../judge/channel";
import type { Tone } from "../judge/member";
import { permissionsText } from "../text/permissions";
import { age, count, UNKNOWN } from "../text/units";
import { Channels } from "./alerts/channels";

function historyText({ kept, type, in: place }: HistoryStatus): string {
  if (!kept) return "disabled";
  return type === "memory" ? "in memory" : `stored in ${place}`;
}

/** `problems` is undefined while they are not known. */
function State({ health, problems }: { health: Health; problems: number | undefined }) {
  const [tone, text]: [Tone, string] =
    health.problems.length > 0
      ? ["warn", health.problems.join(" ")]
      : problems
        ? ["warn", count(problems, "problem")]
        : health.status === "standby"
          ? ["ok", "standby"]
          : problems === undefined
            ? ["unknown", "unknown"]
            : ["ok", "healthy"];
  return (
    <dd>
      <Sign tone={tone} />
      {text}
    </dd>
  );
}

function Monitor() {
  const health = useResource<Health>("/health", { every: 10_000, topics: [] });
  const history = useHistoryStatus();
  const mayRead = useRights().may("read");
  const listed = useAlerts(mayRead ? THIS_MONITOR : null).data?.alerts;
  const channels = useChannels(mayRead).data?.channels;
  const alerts = listed?.filter(({ state }) => state === "firing") ?? [];
  const delivery = channelsSummary(channels ?? []);
  // A channel fails for some time before its alert fires.
  const isFailing = delivery.fails && !alerts.some(({ rule }) => rule === "ChannelBroken");
  const problems = listed && channels && alerts.length + (isFailing ? 1 : 0);
  return (
    <section>
      <h2>This monitor</h2>
      <Block of={health}>
        {(data) => (
          <dl className="pairs line">
            <div>
              <dt>State</dt>
              <State health={data} problems={problems} />
            </div>
            <div>
              <dt>Version</dt>
              <dd>
                {data.version} {data.build && <code>{data.build}</code>}
              </dd>
            </div>
            <div>
              <dt>Uptime</dt>
              <dd>{age(data.uptime_seconds)}</dd>
            </div>
            <div>
              <dt>Monitoring</dt>
              <dd>{count(data.clusters.length, "cluster")}</dd>
            </div>
            <div>
              <dt>History</dt>
              <dd>{history ? historyText(history) : UNKNOWN}</dd>
            </div>
          </dl>
        )}
      </Block>
      {alerts.map(({ id, severity, summary }) => (
        <p key={id}>
          <Sign tone={toneOf(severity)} /> <Link href={address(null, "alerts", id)}>{summary}</Link>
        </p>
      ))}
      {isFailing && (
        <p>
          <Sign tone="warn" /> {delivery.text}
        </p>
      )}
      <HistoryNote />
    </section>
  );
}

function User() {
  const me = useMe();
  return (
    <section>
      <h2>Account</h2>
      <Block of={me}>
        {(data) =>
          data.name !== null ? (
            <>
              <dl className="pairs line">
                <div>
                  <dt>Name</dt>
                  <dd>{data.name}</dd>
                </div>
                <div>
                  <dt>Roles</dt>
                  <dd>{data.roles.join(", ")}</dd>
                </div>
                <div>
                  <dt>Permissions</dt>
                  <dd>{permissionsText(data)}</dd>
                </div>
              </dl>
              <form method="post" action={onMonitor("/auth/logout")} className="actions">
                <button type="submit">Log out</button>
                <button type="submit" formAction={onMonitor("/auth/logout?everywhere=true")}>
                  Log out everywhere
                </button>
              </form>
            </>
          ) : (
            <p className="second">
              You are not logged in. Anyone who can reach this page has the role in <code>api.anonymous_role</code>.{" "}
              <a href={loginAddress()}>Log in</a>
            </p>
          )
        }
      </Block>
    </section>
  );
}

interface SwitchProps {
  read: () => boolean;
  write: (isOn: boolean) => void;
  children: string;
}

function Switch({ read, write, children }: SwitchProps) {
  const [isOn, setOn] = useState(read);
  const change = () => {
    write(!isOn);
    setOn(!isOn);
  };
  return (
    <label>
      <input type="checkbox" checked={isOn} onChange={change} />
      {children}
    </label>
  );
}

const Browser = () => (
  <section>
    <h2>This browser</h2>
    <Switch read={() => !shortcutsAreOff()} write={(isOn) => setShortcutsOff(!isOn)}>
      Enable keyboard shortcuts
    </Switch>
    <Switch read={timesAreUtc} write={setTimesUtc}>
      Show times in UTC
    </Switch>
  </section>
);

function Configuration() {
  const { may, why } = useRights();
  const allowed = may("admin");
  const configuration = useConfiguration(allowed);
  const [showsDefaults, setShowsDefaults] = useState(false);
  return (
    <section className="section">
      <h2>
        Configuration <small>{configuration.data?.file}</small>
      </h2>
      {allowed ? (
        <Block of={configuration}>
          {({ text, non_default_text: changed = text }) => (
            <>
              <label>
                <input type="checkbox" checked={showsDefaults} onChange={() => setShowsDefaults(!showsDefaults)} />
                Also show the settings that have their default value
              </label>
              <pre>{showsDefaults ? text : changed}</pre>
            </>
          )}
        </Block>
      ) : (
        <p className="second">{why("admin")}</p>
      )}
    </section>
  );
}

export function Settings() {
  const { may } = useRights();
  usePageTitle("Settings · etcd-monitor");
  return (
    <>
      <div className="title">
        <h1>Settings</h1>
        {may("admin") && (
          <div className="push">
            <Link className="button" href={address(null, "audit")}>
              Audit log
            </Link>
          </div>
        )}
      </div>
      <div className="columns section">
        <Monitor />
        <User />
        <Browser />
      </div>
      <Monitors />
      {may("read") && (
        <section className="section">
          <h2>Notifications</h2>
          <Channels />
        </section>
      )}
      <Configuration />
    </>
  );
}
