// The ways to a login. Each leads back to the page that was asked for.
import { type ReactNode, useEffect } from "react";
import { address, type View } from "../address";
import { PublicBar } from "../components/bar";
import { Loading } from "../components/block";
import { Command } from "../components/command";
import { loginAddress, ME, resources } from "../data/page";
import { isVisitor } from "../data/rights";
import { currentPage, onMonitor } from "../data/root";
import type { Me } from "../data/types";
import { quoted } from "../text/shell";
import { PublicOverview } from "./public_overview";

const LOGIN_CHECK = 3000;
const KEPT = "This tab keeps what you have typed, so log in from another tab.";

type LocalCommand = NonNullable<Me["local_command"]>;

/** Replaces this page in the history, so that Back does not return to it. */
function Redirect({ to }: { to: string }) {
  useEffect(() => location.replace(to), [to]);
  return <Loading />;
}

function LoginFrame({ title, text, children }: { title: string; text: string; children: ReactNode }) {
  useEffect(() => {
    // A hidden dashboard sets its title only when that changes.
    const before = document.title;
    document.title = "etcd-monitor: log in";
    return () => {
      document.title = before;
    };
  }, []);
  // The login may happen in another tab.
  useEffect(() => {
    const timer = setInterval(() => resources.refresh(ME), LOGIN_CHECK);
    return () => clearInterval(timer);
  }, []);
  return (
    <div className="page">
      <PublicBar offersLogin={false} />
      <main>
        <div className="title">
          <div>
            <h1>{title}</h1>
            <p>{text}</p>
          </div>
        </div>
        {children}
      </main>
    </div>
  );
}

interface CommandProps {
  me: Me;
  command: LocalCommand;
  /** As the monitor knows it. */
  page: string;
  notice: string | undefined;
}

function LoginCommand({ me, command, page, notice }: CommandProps) {
  const where = command.program.startsWith("kubectl ") ? "" : " on the monitor’s host";
  const asWhom = command.program === "etcd-monitor" ? ", as the user that runs the monitor" : "";
  const result = page === currentPage() ? "returns to this page" : "opens the page that you asked for";
  const step = `Run this command${where}${asWhom}. It prints a link that logs you in and ${result}.`;
  const title = isVisitor(me) ? "Log in to see alerts, causes and next steps" : "Log in";
  return (
    <LoginFrame title={title} text={notice ? `${notice} ${step}` : step}>
      <Command text={`${command.program} open ${quoted(location.origin + onMonitor(page))}${command.flags}`} />
      <PublicOverview clusters={me.clusters.map(({ name }) => name)} />
    </LoginFrame>
  );
}

/** Stands for a page that needs a login. `keepsText`: that page waits behind it, with text that was typed. */
export function LoginRequired({ me, keepsText }: { me: Me | undefined; keepsText: boolean }) {
  if (me?.local_command) {
    const notice = keepsText ? `Your session has ended. ${KEPT}` : undefined;
    return <LoginCommand me={me} command={me.local_command} page={currentPage()} notice={notice} />;
  }
  if (!keepsText) return <Redirect to={loginAddress()} />;
  return (
    <LoginFrame title="Your session has ended" text={KEPT}>
      <p className="section">
        <a className="button first" href={loginAddress()} target="_blank" rel="noreferrer">
          Log in in a new tab
        </a>
      </p>
    </LoginFrame>
  );
}

/** Where /auth/login leads without `api.auth.enabled`. */
export function LoginScreen({ me, view: { parameters } }: { me: Me; view: View }) {
  const next = parameters.get("next") ?? "";
  // Anyone can write this address, so it must not lead to another site or into a command of their choice.
  const page = /^\/(ui|docs)\/[!-~]*$/.test(next) ? next : "/ui/";
  if (me.name !== null) return <Redirect to={onMonitor(page)} />;
  if (!me.local_command) return <Redirect to={address(null)} />;
  const used = parameters.has("used") ? "This link has expired or has already been used." : undefined;
  const notice = parameters.has("out") ? "You are logged out." : used;
  return <LoginCommand me={me} command={me.local_command} page={page} notice={notice} />;
}
