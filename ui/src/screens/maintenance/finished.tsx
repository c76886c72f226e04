// Planned work that has ended: what applications noticed, and what was not sent.
import { useMemo } from "react";
import { CopyLink } from "../../components/copy_link";
import { CopyText } from "../../components/copy_text";
import { HeadlineSection } from "../../components/headline";
import { quorumOf } from "../../components/quorum_bar";
import { usePageTitle } from "../../components/title";
import { WhatChanged } from "../../components/what_changed";
import { useStatus } from "../../data/cluster";
import { isCancelled } from "../../data/maintenance";
import { MINUTE, useNow } from "../../data/page";
import type { Maintenance } from "../../data/types";
import type { Mark } from "../../judge/events";
import { firstLine } from "../../text/incident";
import { clock, parse, span } from "../../text/time";
import { count, digits, exact, UNKNOWN } from "../../text/units";
import { Suppressed, WorkTable } from "./parts";

const distinct = (values: readonly (string | null)[]) => [...new Set(values.flatMap((value) => value ?? []))];

/** "3.6.12 → 3.6.13" */
export function versionText({ members }: Pick<Maintenance, "members">): string {
  const before = distinct(members.map((member) => member.version_before)).join(", ");
  const after = distinct(members.map((member) => member.version)).join(", ");
  if (!after) return before || UNKNOWN;
  return before && before !== after ? `${before} → ${after}` : after;
}

/** "0.9 s" */
function pauseText(seconds: number | null): string {
  if (seconds === null) return "none";
  return seconds < 60 ? `${digits(seconds, 2)} s` : exact(seconds);
}

function factsOf(work: Maintenance, now: number): [string, string, string][] {
  const [from, to] = [parse(work.starts_at) ?? now, parse(work.ended_at) ?? parse(work.until) ?? now];
  const pause = parse(work.longest_write_pause_at);
  const restarted = work.members.filter(({ state }) => state === "done" || state === "catches_up").length;
  const open = work.suppressed.filter(
    (each, index) =>
      !each.resolved &&
      !work.suppressed.slice(index).some((later) => later.resolved && later.alert_id === each.alert_id),
  ).length;
  return [
    ["Duration", exact((to - from) / 1000), `${span(from, to, now)}, by ${work.by}`],
    ["Restarted", `${restarted} of ${count(work.members.length, "member")}`, work.reason ?? ""],
    [
      "Longest write pause",
      pauseText(work.longest_write_pause_seconds),
      pause === undefined ? "" : `at ${clock(pause)}`,
    ],
    ["Version", versionText(work), ""],
    [
      "Suppressed",
      count(work.suppressed.length, "alert update"),
      work.suppressed.length === 0 ? "" : open === 0 ? "all resolved by the end" : `${open} still firing at the end`,
    ],
  ];
}

export function maintenanceText(work: Maintenance, link: string, now: number): string {
  const facts = factsOf(work, now).map(([name, value, more]) => `${name}: ${value}${more && ` (${more})`}`);
  return [firstLine(work, now), ...facts, link].join("\n");
}

// What is shown before the start and after the end.
const AROUND = 5 * 60_000;

function Changes({ work }: { work: Maintenance }) {
  const { starts_at: start, ended_at: end, cluster } = work;
  const [charts, marks] = useMemo(() => {
    const [from, to] = [parse(start) ?? 0, parse(end) ?? 0];
    const range = { from: new Date(from - AROUND).toISOString(), to: new Date(to + AROUND).toISOString() };
    const lines: Mark[] = [
      { at: from, text: "maintenance starts", tone: "" },
      { at: to, text: "maintenance ends", tone: "" },
    ];
    return [[{ metric: "write_requests_per_second", member: null, by_member: false, ...range }], lines];
  }, [start, end]);
  return <WhatChanged {...{ cluster, charts, marks }} />;
}

export function FinishedMaintenance({ work }: { work: Maintenance }) {
  const now = useNow(MINUTE);
  const status = useStatus(work.cluster).data;
  usePageTitle(`Maintenance on ${work.cluster}`);
  const start = parse(work.starts_at) ?? now;
  if (isCancelled(work)) {
    const note = `It was scheduled by ${work.by} for ${span(start, parse(work.until) ?? start, now)}.`;
    return <HeadlineSection headline={work.headline} quorum={quorumOf(status)} note={note} />;
  }
  return (
    <>
      <HeadlineSection
        headline={work.headline}
        quorum={quorumOf(status)}
        note={`Alerts for ${work.cluster} are no longer suppressed.`}
      >
        <CopyLink />
        <CopyText text={() => maintenanceText(work, location.href, now)}>Copy as text</CopyText>
      </HeadlineSection>
      <dl className="facts five">
        {factsOf(work, now).map(([name, value, more]) => (
          <div key={name}>
            <dt>{name}</dt>
            <dd>{value}</dd>
            <dd>{more}</dd>
          </div>
        ))}
      </dl>
      <div className="split">
        <div>
          <WorkTable work={work} now={now} />
          {work.ended_at && (
            <div className="section">
              <Changes work={work} />
            </div>
          )}
        </div>
        <Suppressed work={work} title="Suppressed alerts" now={now} />
      </div>
    </>
  );
}
