// A page of the manual, or the results of a search, beside the table of contents.
import { useEffect } from "react";
import { GUIDE, manualAddress, type Subject, setParameters, type View } from "../address";
import { Loading, Unreadable } from "../components/block";
import { Fold } from "../components/fold";
import { Link } from "../components/link";
import { Markdown } from "../components/markdown";
import { ChangedRule } from "../components/rule_settings";
import { usePageTitle } from "../components/title";
import { Problem } from "../data/client";
import { THIS_MONITOR } from "../data/cluster";
import { useManualPage, useReadableClusters, useTarget } from "../data/manual";
import { loginAddress } from "../data/page";
import { byName, nameOf } from "../judge/member";
import { type Target, urlOf } from "../text/commands";
import { plainText } from "../text/markdown";
import { Contents } from "./manual/contents";
import { Results } from "./manual/results";

/** For the ids and URLs that a step leaves to the reader. */
function MemberList({ target }: { target: Target }) {
  return (
    <details>
      <summary>Member IDs and URLs</summary>
      <ul>
        {byName(target.members).map((member) => (
          <li key={member.id_hex}>
            <b>{nameOf(member)}</b> <code>{member.id_hex}</code> <code>{urlOf(member)}</code>{" "}
            <span className="second">
              {member.role}, {member.state.replaceAll("_", " ")}
            </span>
          </li>
        ))}
      </ul>
    </details>
  );
}

/** Says what the commands are for, and lets the reader change that. */
function SubjectChoice({ subject, target }: { subject: Subject; target: Target | undefined }) {
  const clusters = useReadableClusters();
  const cluster = clusters.find((name) => name === subject.cluster);
  return (
    <section className="subject" aria-label="Cluster and member of the commands">
      <div>
        <label>
          Commands for cluster
          <select
            value={cluster ?? ""}
            onChange={(event) => setParameters({ cluster: event.target.value, member: null }, true)}
          >
            {!cluster && <option value="">Not chosen</option>}
            {clusters.map((name) => (
              <option key={name}>{name}</option>
            ))}
          </select>
        </label>
        {target && (
          <label>
            Member
            <select
              value={target.member?.id_hex ?? ""}
              onChange={(event) => setParameters({ member: event.target.value || null }, true)}
            >
              <option value="">Not chosen</option>
              {byName(target.members).map((member) => (
                <option key={member.id_hex} value={member.id_hex ?? ""}>
                  {nameOf(member)}
                </option>
              ))}
            </select>
          </label>
        )}
        <Link href={`${manualAddress("runbooks/README.md", subject)}#commands`}>Variables, TLS and logins</Link>
      </div>
      {subject.cluster && !cluster && (
        <p>The link names a cluster that does not exist, or that you may not read. The commands are not filled in.</p>
      )}
      {target && <MemberList target={target} />}
    </section>
  );
}

function Failure({ problem }: { problem: Error }) {
  if (!(problem instanceof Problem && problem.status === 404)) return <Unreadable problem={problem} name="The page" />;
  return (
    <article className="markdown">
      <h1>This version of the manual has no such page.</h1>
      <p>
        See the <Link href={manualAddress(GUIDE)}>table of contents</Link>.
      </p>
    </article>
  );
}

const MAX_QUERY = 200;

/** The address holds the query, so that Back leads from a result to the list. */
function SearchField({ typed }: { typed: string }) {
  return (
    <input
      type="search"
      aria-label="Search the manual"
      placeholder="Search the manual"
      data-key="/"
      maxLength={MAX_QUERY}
      value={typed}
      onChange={(event) => setParameters({ q: event.target.value || null, contents: null }, typed !== "")}
    />
  );
}

/** `isPublic`: the monitor requires a login, and the reader has none. */
export function ManualScreen({ view, isPublic }: { view: View; isPublic: boolean }) {
  const file = view.id ?? GUIDE;
  const isRunbook = file.startsWith("runbooks/");
  const [only, ...others] = useReadableClusters();
  const named = view.parameters.get("cluster");
  const subject = {
    cluster: (named === THIS_MONITOR ? null : named) ?? (others.length === 0 ? only : undefined),
    member: view.parameters.get("member"),
  };
  const { target, isLoading } = useTarget(isRunbook ? subject : {});
  const { data, problem } = useManualPage(file, subject);
  const tokens = isLoading ? undefined : data;
  const typed = view.parameters.get("q")?.slice(0, MAX_QUERY) ?? "";
  const query = typed.trim();
  // In the address, so that a link to a page or a section folds the contents away.
  const showsContents = view.parameters.has("contents");
  const title = tokens?.find((token) => token.type === "heading");
  usePageTitle(`${title ? plainText([title]) : "Manual"} · etcd-monitor`);
  // The browser looks for the fragment before the page is drawn.
  useEffect(() => {
    if (tokens && location.hash) document.getElementById(location.hash.slice(1))?.scrollIntoView();
  }, [tokens, view]);
  return (
    <div className="manual">
      <aside className={showsContents ? "open" : undefined}>
        <SearchField typed={typed} />
        <Fold open={showsContents} onToggle={() => setParameters({ contents: showsContents ? null : "" }, true)}>
          Contents
        </Fold>
        <Contents isUnfolded={showsContents} {...{ file, tokens, subject }} />
      </aside>
      {query ? (
        <Results query={query} subject={subject} />
      ) : (
        <div>
          {isRunbook && isPublic && (
            <p className="subject">
              <a href={loginAddress()}>Log in</a> to get the endpoints and members of your cluster in these commands.
            </p>
          )}
          {isRunbook && only !== undefined && <SubjectChoice subject={subject} target={target} />}
          {isRunbook && <ChangedRule name={file.replace(/^.*\/|\.md$/g, "")} cluster={target?.cluster} />}
          {problem && <Failure problem={problem} />}
          {!problem && !tokens && <Loading rows={6} />}
          {tokens && <Markdown file={file} tokens={tokens} subject={subject} target={target} />}
        </div>
      )}
    </div>
  );
}
