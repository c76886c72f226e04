// Chooses the screen for the address.
import { useEffect, useRef } from "react";
import { address, go, useView, type View } from "./address";
import { Bar, PublicBar } from "./components/bar";
import { Block, Loading } from "./components/block";
import { Boundary } from "./components/boundary";
import { NoHeadline } from "./components/headline";
import { Notice } from "./components/notice";
import { Shortcuts, useShortcuts } from "./components/shortcuts";
import { ShownCluster } from "./components/shown_cluster";
import { useAlertStory, useClusters, useMe } from "./data/cluster";
import { useIncident } from "./data/incidents";
import { useMaintenance } from "./data/maintenance";
import { useConnection } from "./data/page";
import { needsLogin } from "./data/resources";
import { isVisitor } from "./data/rights";
import { FormerUser, useTypedText } from "./data/session";
import { followChanges, tryAgain } from "./data/stream";
import type { ClusterSummary, Me } from "./data/types";
import { AlertScreen } from "./screens/alert";
import { Alerts } from "./screens/alerts";
import { AuditScreen } from "./screens/audit";
import { BackupsScreen } from "./screens/backups";
import { Benchmark } from "./screens/benchmark";
import { Clusters } from "./screens/clusters";
import { EventsScreen } from "./screens/events";
import { IncidentScreen } from "./screens/incident";
import { IncidentsScreen } from "./screens/incidents";
import { KeysScreen } from "./screens/keys";
import { LoginRequired, LoginScreen } from "./screens/login";
import { MaintenanceScreen, OneMaintenance } from "./screens/maintenance";
import { ManualScreen } from "./screens/manual";
import { MemberScreen } from "./screens/member";
import { Metrics } from "./screens/metrics";
import { Overview } from "./screens/overview";
import { RepairsScreen } from "./screens/repairs";
import { Settings } from "./screens/settings";

function NotFound({ text }: { text: string }) {
  return (
    <div className="title">
      <div>
        <h1>{text}</h1>
        <p>
          <a href={address(null)}>All clusters</a>
        </p>
      </div>
    </div>
  );
}

function ClusterScreen({ view, cluster }: { view: View; cluster: string }) {
  switch (view.page) {
    case "overview":
      return <Overview cluster={cluster} />;
    case "members":
      return <MemberScreen cluster={cluster} id={view.id ?? ""} />;
    case "metrics":
      return <Metrics cluster={cluster} />;
    case "incidents":
      return view.id === null ? <IncidentsScreen cluster={cluster} /> : <IncidentScreen id={view.id} />;
    case "alerts":
      return <Alerts cluster={cluster} />;
    case "events":
      return <EventsScreen cluster={cluster} />;
    case "keys":
      return <KeysScreen cluster={cluster} />;
    case "benchmark":
      return <Benchmark cluster={cluster} id={view.id} />;
    case "backups":
      return <BackupsScreen cluster={cluster} />;
    case "repairs":
      return <RepairsScreen cluster={cluster} />;
    case "maintenance":
      return <MaintenanceScreen cluster={cluster} />;
    default:
      return <NotFound text="Page not found." />;
  }
}

function GlobalScreen({ view, clusters }: { view: View; clusters: ClusterSummary[] }) {
  switch (view.page) {
    case "overview":
      return <Clusters clusters={clusters} />;
    case "incidents":
      return view.id === null ? <IncidentsScreen cluster={null} /> : <IncidentScreen id={view.id} />;
    case "alerts":
      return view.id === null ? <Alerts cluster={null} /> : <AlertScreen id={view.id} />;
    case "events":
      return <EventsScreen cluster={null} />;
    case "benchmark":
      return <Benchmark cluster={null} id={view.id} />;
    case "maintenance":
      return view.id === null ? <MaintenanceScreen cluster={null} /> : <OneMaintenance id={view.id} />;
    case "settings":
      return <Settings />;
    case "audit":
      return <AuditScreen />;
    default:
      return <NotFound text="Page not found." />;
  }
}

function Screen({ view, clusters }: { view: View; clusters: ClusterSummary[] }) {
  if (view.cluster === null) return <GlobalScreen view={view} clusters={clusters} />;
  const isKnown = clusters.some((each) => each.name === view.cluster);
  return isKnown ? (
    <ClusterScreen view={view} cluster={view.cluster} />
  ) : (
    <NotFound text={`Cluster ${view.cluster} not found.`} />
  );
}

/** The cluster of the bar. A page that is about neither one cluster nor all of them keeps that of the page before. */
function useChosenCluster(view: View, shown: string | null, clusters?: readonly ClusterSummary[]): string | null {
  const chosen = useRef(shown);
  const keepsChoice = view.id !== null || view.page === "settings" || view.page === "audit";
  const saved: string | null | undefined = history.state?.cluster;
  const kept = saved === undefined ? chosen.current : saved;
  const exists = clusters?.some((each) => each.name === kept) ?? true;
  const cluster = shown === null && keepsChoice && exists ? kept : shown;
  chosen.current = cluster;
  // For Back and a reload.
  useEffect(() => {
    if (keepsChoice) history.replaceState({ cluster }, "");
  }, [view, keepsChoice, cluster]);
  return cluster;
}

function Dashboard({ view }: { view: View }) {
  useEffect(followChanges, []);
  const clusters = useClusters();
  const { live } = useConnection();
  const story = useAlertStory(view.page === "alerts" && view.cluster === null ? view.id : null);
  const [only, ...others] = clusters.data?.clusters ?? [];
  const single = only !== undefined && others.length === 0 ? only.name : null;
  const incident = useIncident(view.page === "incidents" && view.cluster === null ? view.id : null);
  const work = useMaintenance(view.page === "maintenance" && view.cluster === null ? view.id : null);
  const isManual = view.page === "manual";
  const named = isManual
    ? view.parameters.get("cluster")
    : (story.data?.alert.cluster ?? incident.data?.cluster ?? work.data?.cluster);
  // An alert about the monitor itself belongs to no cluster.
  const isCluster = clusters.data?.clusters.some((each) => each.name === named) ?? true;
  const shown = view.cluster ?? (isCluster ? named : null) ?? single;
  const isStart = view.cluster === null && view.page === "overview";
  const chosen = useChosenCluster(view, shown, clusters.data?.clusters);
  useShortcuts(chosen);
  // With one cluster, its overview is the start page.
  useEffect(() => {
    if (isStart && single !== null) go(address(single), true);
  }, [isStart, single]);
  return (
    <div className={live ? "page" : "page stale"}>
      <Bar shown={chosen} />
      <Notice />
      <main>
        <Boundary key={location.pathname}>
          {isManual ? (
            <ManualScreen view={view} isPublic={false} />
          ) : (
            <Block
              of={clusters}
              name="The clusters"
              quiet
              unknown={(problem) => view.page === "overview" && <NoHeadline cluster={view.cluster} problem={problem} />}
            >
              {(data) =>
                isStart && single ? null : (
                  <ShownCluster.Provider value={shown}>
                    <Screen view={view} clusters={data.clusters} />
                  </ShownCluster.Provider>
                )
              }
            </Block>
          )}
        </Boundary>
      </main>
      <Shortcuts />
    </div>
  );
}

/** The manual needs no login. Without one, the page requests nothing about clusters. */
function PublicManual({ view }: { view: View }) {
  return (
    <div className="page">
      <PublicBar />
      <main>
        <Boundary key={location.pathname}>
          <ManualScreen view={view} isPublic />
        </Boundary>
      </main>
    </div>
  );
}

/** If the session ends while a field has text, the dashboard is only hidden, until the same user is back. */
function AfterLogin({ view, me, isOut }: { view: View; me: Me | undefined; isOut: boolean }) {
  const hasTypedText = useTypedText();
  const last = useRef<{ user?: Me; logins: number }>({ logins: 0 });
  const { user } = last.current;
  if (!isOut && me) {
    if (user?.name && me.name && user.name !== me.name) last.current.logins += 1;
    last.current.user = me;
  }
  const keepsText = isOut && user !== undefined && hasTypedText();
  useEffect(() => {
    if (keepsText) return tryAgain;
  }, [keepsText]);
  return (
    <>
      {isOut && <LoginRequired me={me} keepsText={keepsText} />}
      {(!isOut || keepsText) && (
        <div hidden={isOut}>
          <FormerUser.Provider value={isOut ? user : undefined}>
            <Dashboard key={last.current.logins} view={view} />
          </FormerUser.Provider>
        </div>
      )}
    </>
  );
}

export function App() {
  const view = useView();
  const { data: me, problem } = useMe();
  const isManual = view.page === "manual";
  if (view.page === "login") return me ? <LoginScreen me={me} view={view} /> : <Loading />;
  if (isManual && !me && !problem) return <Loading />;
  const isOut = me !== undefined && isVisitor(me);
  if (isManual && isOut) return <PublicManual view={view} />;
  return <AfterLogin view={view} me={me} isOut={isOut || (!isManual && needsLogin(problem))} />;
}
