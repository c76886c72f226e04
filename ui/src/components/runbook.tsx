// A runbook with its commands filled in for a cluster.
import { Fragment, useEffect, useState } from "react";
import { runbookAddress } from "../address";
import { read, send } from "../data/client";
import { onMonitor } from "../data/root";
import type { Member } from "../data/types";
import { filledIn } from "../text/commands";
import { type Inline, markdown, type Part } from "../text/markdown";
import { Loading } from "./block";
import { Command } from "./command";

/** Links between runbooks stay in the dashboard; others lead to the server's files or elsewhere. */
function addressOf(to: string): string | undefined {
  if (/^https?:\/\//.test(to)) return to;
  const name = /^([\w-]+)\.md/.exec(to)?.[1];
  return name ? runbookAddress(name) : undefined;
}

function Text({ parts }: { parts: readonly Inline[] }) {
  return parts.map((part, index) => {
    const key = `${index}`;
    if (part.kind === "code") return <code key={key}>{part.text}</code>;
    if (part.kind === "bold") return <b key={key}>{part.text}</b>;
    const to = part.kind === "link" ? addressOf(part.to) : undefined;
    return to ? (
      <a key={key} href={to} rel="noreferrer">
        {part.text}
      </a>
    ) : (
      <Fragment key={key}>{part.text}</Fragment>
    );
  });
}

function Block({ part }: { part: Part }) {
  switch (part.kind) {
    case "heading":
      return (
        <h2>
          <Text parts={part.text} />
        </h2>
      );
    case "paragraph":
      return (
        <p>
          <Text parts={part.text} />
        </p>
      );
    case "command":
      return <Command text={part.text} />;
    case "table":
      return (
        <table>
          <thead>
            <tr>
              {part.head.map((cell, index) => (
                <th key={`${index}`}>
                  <Text parts={cell} />
                </th>
              ))}
            </tr>
          </thead>
          <tbody>
            {part.rows.map((row, index) => (
              <tr key={`${index}`}>
                {row.map((cell, column) => (
                  <td key={`${column}`} className="wrap">
                    <Text parts={cell} />
                  </td>
                ))}
              </tr>
            ))}
          </tbody>
        </table>
      );
    case "list": {
      const items = part.items.map((item, index) => (
        <li key={`${index}`}>
          <Blocks parts={item} />
        </li>
      ));
      return part.ordered ? <ol>{items}</ol> : <ul>{items}</ul>;
    }
  }
}

const Blocks = ({ parts }: { parts: readonly Part[] }) =>
  parts.map((part, index) => <Block key={`${index}`} part={part} />);

async function load(rule: string, cluster: string): Promise<string> {
  const response = await send(`/docs/runbooks/${encodeURIComponent(rule)}?cluster=${encodeURIComponent(cluster)}`);
  return response.ok ? response.text() : read(response);
}

interface Props {
  rule: string;
  cluster: string;
  members: readonly Member[];
}

export function Runbook({ rule, cluster, members }: Props) {
  const [text, setText] = useState<string>();
  const [problem, setProblem] = useState<string>();
  useEffect(() => {
    let shown = true;
    load(rule, cluster).then(
      (loaded) => shown && setText(loaded),
      (error: Error) => shown && setProblem(error.message),
    );
    return () => {
      shown = false;
    };
  }, [rule, cluster]);
  if (problem) return <p className="second">{problem}</p>;
  if (text === undefined) return <Loading />;
  // The title and the line of conditions stand in the alert itself.
  const parts = markdown(filledIn(text, cluster, members, location.origin + onMonitor("")));
  const start = parts.findIndex((part) => part.kind === "heading" && part.level === 2);
  return (
    <article className="runbook">
      <Blocks parts={parts.slice(Math.max(0, start))} />
      {members.length > 0 && <p className="note section">The commands use the current members and URLs.</p>}
    </article>
  );
}
