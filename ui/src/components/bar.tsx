// The bar on top: which cluster, what needs attention elsewhere, and whether the page is live.
import { address, GUIDE, manualAddress, type Page, useView } from "../address";
import { useClusters } from "../data/cluster";
import { loginAddress, useConnection, useNow } from "../data/page";
import { useRights } from "../data/rights";
import { onMonitor } from "../data/root";
import { useAlertsAreKnown, useAllAlerts } from "../data/stream";
import { CONDITIONS, shownTone } from "../judge/fleet";
import { seriousOf } from "../judge/severity";
import { clock, utc, zone } from "../text/time";
import { UNKNOWN } from "../text/units";
import { ClusterSwitch } from "./cluster_switch";
import { IncidentCount } from "./count";
import { Link } from "./link";
import { More } from "./more";
import { Name } from "./name";
import { QuorumBar, quorumOf } from "./quorum_bar";
import { openShortcuts } from "./shortcuts";

interface Entry {
  page: Page;
  text: string;
  /** All clusters together have no such page. */
  onlyCluster?: boolean;
  /** The narrowest window whose bar has it: "medium" or "wide"; "never": it is below More. */
  width?: "medium" | "wide" | "never";
}

const PAGES: readonly Entry[] = [
  { page: "overview", text: "Overview" },
  { page: "incidents", text: "Incidents" },
  { page: "alerts", text: "Alerts" },
  { page: "metrics", text: "Metrics", onlyCluster: true, width: "medium" },
  { page: "events", text: "Events", width: "wide" },
  { page: "maintenance", text: "Maintenance", width: "wide" },
  { page: "keys", text: "Keys", onlyCluster: true, width: "never" },
  { page: "benchmark", text: "Benchmark", width: "never" },
  { page: "backups", text: "Backups", onlyCluster: true, width: "never" },
  { page: "repairs", text: "Repairs", onlyCluster: true, width: "never" },
];

function Live() {
  const now = useNow();
  const { live, answered } = useConnection();
  if (!live) return <b className="live">Not live</b>;
  if (!answered) return <span className="live">Connecting {UNKNOWN}</span>;
  return (
    <span className="live" title={utc(now)}>
      <i>Live </i>
      <b>{clock(now)}</b> <small>{zone(now)}</small>
    </span>
  );
}

/** The stream also has alerts that only wait to resolve. Their cluster is healthy again. */
function useUrgentAlerts() {
  const { data = [], problem } = useAllAlerts();
  const clusters = useClusters().data?.clusters ?? [];
  const healthy = new Set(clusters.flatMap(({ name, headline }) => (headline.tone === "ok" ? name : [])));
  return { urgent: seriousOf(data).filter((alert) => !healthy.has(alert.cluster)), problem };
}

function Pages({ shown }: { shown: string | null }) {
  const { page: current } = useView();
  const { may } = useRights();
  const { urgent, problem } = useUrgentAlerts();
  const own = urgent.filter((alert) => shown === null || alert.cluster === shown);
  const pages = PAGES.filter((each) => shown !== null || !each.onlyCluster);
  const more = [
    ...pages.flatMap(({ page, text, width }) => (width ? [{ href: address(shown, page), text, width }] : [])),
    ...(may("admin") ? [{ href: address(null, "audit"), text: "Audit log", width: "never" }] : []),
    { href: manualAddress(GUIDE, { cluster: shown }), text: "Manual", width: "never" },
    { href: address(null, "settings"), text: "Settings", width: "wide" },
  ];
  return (
    <nav aria-label="Pages">
      {pages
        // The current page is always in the bar.
        .filter(({ page, width }) => width !== "never" || page === current)
        .map(({ page, text, width }) => (
          <Link
            key={page}
            className={page === current ? width && "in-more" : width}
            href={address(shown, page)}
            aria-current={page === current ? "page" : undefined}
          >
            {text}
            {page === "incidents" && <IncidentCount alerts={own} isOld={problem !== undefined} />}
          </Link>
        ))}
      <More pages={more} current={pages.find(({ page, width }) => page === current && width)?.text} />
    </nav>
  );
}

/** `shown`: the cluster of the page, if the address does not name it. */
export function Bar({ shown }: { shown: string | null }) {
  const { page } = useView();
  const clusters = useClusters().data?.clusters ?? [];
  const { name } = useRights();
  const { urgent, problem } = useUrgentAlerts();
  const areKnown = useAlertsAreKnown();
  const current = clusters.find((each) => each.name === shown);
  const tone = current ? shownTone(current, areKnown) : "unknown";
  return (
    <header className="bar">
      {shown === null ? (
        <Link className="scope" href={address(null)}>
          All clusters
        </Link>
      ) : (
        <>
          {clusters.length > 1 && (
            <>
              <Link className="all" href={address(null)}>
                Clusters
                <IncidentCount
                  alerts={urgent.filter((alert) => alert.cluster !== shown)}
                  isOld={problem !== undefined}
                />
              </Link>
              <span className="slash" aria-hidden="true">
                /
              </span>
            </>
          )}
          <Link className={`scope ${CONDITIONS[tone]}`} href={address(shown)}>
            <QuorumBar quorum={quorumOf(current)} />
            <Name text={shown} room={20} />
          </Link>
        </>
      )}
      {clusters.length > 1 && <ClusterSwitch {...{ clusters, shown, page }} />}
      <Pages shown={shown} />
      <div className="right">
        <Live />
        <Link className="wide" href={address(null, "settings")} aria-current={page === "settings" ? "page" : undefined}>
          Settings
        </Link>
        {name !== null && (
          <a className="medium" href={onMonitor("/auth/logout")}>
            {name}
          </a>
        )}
        <button type="button" className="help" onClick={openShortcuts} aria-label="Keyboard shortcuts" data-key="?">
          ?
        </button>
      </div>
    </header>
  );
}

/** For a browser that is not logged in. */
export function PublicBar({ offersLogin = true }: { offersLogin?: boolean }) {
  return (
    <header className="bar">
      <a className="scope" href={address(null)}>
        etcd-monitor
      </a>
      <div className="right">{offersLogin && <a href={loginAddress()}>Log in</a>}</div>
    </header>
  );
}
