// The runbook on the page of an alert.
import { useMemo } from "react";
import { runbookAddress, runbookFile, type Subject } from "../address";
import { useManualPage, useTarget } from "../data/manual";
import { Loading } from "./block";
import { Link } from "./link";
import { Markdown } from "./markdown";
import { ChangedRule } from "./rule_settings";

export function Runbook({ rule, subject }: { rule: string; subject: Subject }) {
  const file = runbookFile(rule);
  const { target, isLoading } = useTarget(subject);
  const { data, problem } = useManualPage(file, subject);
  // The title and the line of conditions stand in the alert itself.
  const sections = useMemo(() => {
    const start = data?.findIndex((token) => token.type === "heading" && token.depth === 2) ?? 0;
    return data?.slice(Math.max(0, start));
  }, [data]);
  if (problem) return <p className="second">{problem.message}</p>;
  if (!sections || isLoading) return <Loading />;
  return (
    <>
      <ChangedRule name={rule} cluster={target?.cluster} />
      <Markdown file={file} tokens={sections} subject={subject} target={target} />
      {target && (
        <p className="note section">
          The commands use the current members and URLs.{" "}
          <Link href={runbookAddress(rule, subject)}>Open the runbook</Link> to choose a member.
        </p>
      )}
    </>
  );
}
