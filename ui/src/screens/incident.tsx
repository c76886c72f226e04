// One incident: while it is open, what to do; after its end, what happened.
import { useMemo, useState } from "react";
import { address } from "../address";
import type { Range } from "../charts/scale";
import { Block, Loading, TryAgain } from "../components/block";
import { HeadlineSection, usePresent } from "../components/headline";
import { Link } from "../components/link";
import { NextStep } from "../components/next_step";
import { OutageNote } from "../components/outage_note";
import { usePageTitle } from "../components/title";
import { WhatChanged } from "../components/what_changed";
import { WritesSection } from "../components/writes/writes";
import { Problem } from "../data/client";
import { useAlerts } from "../data/cluster";
import { useIncident } from "../data/incidents";
import { MINUTE, useConnection, useNow } from "../data/page";
import type { IncidentStory } from "../data/types";
import { outOfDate, unknown } from "../judge/headline";
import { pendingOf } from "../judge/incidents";
import { silencesOf } from "../judge/silence";
import { tasksOf, turningMarks } from "../judge/timeline";
import { firstLine, resolutionText } from "../text/incident";
import { sentence } from "../text/sentence";
import { parse, zone } from "../text/time";
import { SilenceForm } from "./alerts/silence_form";
import { Cause, EarlierOutages } from "./incident/cause";
import { Timeline } from "./incident/timeline";
import { Times } from "./incident/times";
import { EndedTop, OpenTop } from "./incident/top";

const LOADING = unknown("Loading.", "");
const MISSING = unknown("Incident not found.", "It may have been deleted: only the last 1000 are kept.");

/** Stands for an incident that was not read. */
function NotRead({ problem }: { problem: Error | undefined }) {
  const { live, fault } = useConnection();
  const isMissing = problem instanceof Problem && problem.status === 404;
  const isLoading = live && !problem;
  const headline = isMissing ? MISSING : isLoading ? LOADING : outOfDate(problem instanceof Problem ? "error" : fault);
  const why = problem && sentence(`The incident could not be loaded: ${problem.message}`);
  usePageTitle(headline.text);
  return (
    <div aria-busy={isLoading}>
      <HeadlineSection headline={headline} note={isMissing ? undefined : why}>
        {problem && !isMissing && <TryAgain />}
      </HeadlineSection>
      {isLoading && <Loading rows={6} />}
      {problem && (
        <p className="section">
          <Link href={address(null, "incidents")}>All incidents</Link>
        </p>
      )}
    </div>
  );
}

function End({ story }: { story: IncidentStory }) {
  const tasks = useMemo(() => tasksOf(story.facts), [story]);
  const now = useNow(MINUTE);
  return (
    <div>
      <h2>Resolution</h2>
      <p>{resolutionText(story, now)}</p>
      {tasks.length > 0 && (
        <>
          <h2 className="section">To do</h2>
          {tasks.map((task) => (
            <p key={task.at}>
              {task.text} <span className="muted">{task.by}</span>
            </p>
          ))}
        </>
      )}
    </div>
  );
}

function IncidentWrites({ story: { cluster, writes }, charted }: { story: IncidentStory; charted: Range }) {
  const from = Math.max(parse(writes?.from) ?? 0, charted.from);
  const to = parse(writes?.to) ?? charted.to;
  const range = useMemo(() => ({ from, to }), [from, to]);
  if (!writes) return null;
  const times = { from: writes.from, to: writes.to };
  return <WritesSection {...{ cluster, times, range }} rankedBy={writes.measure} />;
}

function Incident({ story }: { story: IncidentStory }) {
  const now = useNow(MINUTE);
  const hasEnded = story.ended_at !== null;
  const rule = story.next?.rule ?? story.alerts[0]?.rule;
  // If the rule fires for several members, the reader chooses one.
  const [alert, ...others] = story.alerts.filter((each) => each.rule === rule);
  const member = others.length === 0 ? alert?.labels.member_id : undefined;
  const finding = rule === undefined ? undefined : { check: rule, member_id_hex: member ?? null };
  const firing = story.alerts.filter((alert) => alert.state === "firing");
  const listed = useAlerts(hasEnded ? null : story.cluster).data?.alerts ?? [];
  const isOver = firing.length > 0 && firing.every(({ id }) => listed.find((each) => each.id === id)?.problem_ended_at);
  const [silencing, setSilencing] = useState(false);
  const marks = useMemo(() => turningMarks(story.facts), [story]);
  const present = usePresent(story.headline);
  usePageTitle(firstLine(hasEnded ? story : { ...story, headline: present }, now));
  return (
    <div className={hasEnded ? "incident ended" : "incident"}>
      <p className="on-paper print-line">
        <span>etcd-monitor · all times {zone(now)}</span>
        <span>{location.href}</span>
      </p>
      {hasEnded ? (
        <EndedTop story={story} />
      ) : (
        <OpenTop story={story} isOver={isOver} silencing={silencing} onSilence={() => setSilencing(!silencing)} />
      )}
      {story.headline.tone !== "critical" && !hasEnded && <OutageNote cluster={story.cluster} />}
      {hasEnded && <Times story={story} />}
      <div className="next">
        {!hasEnded && !isOver && <NextStep advice={story.next} finding={finding} />}
        <Cause story={story} />
        {(hasEnded || isOver) && <End story={story} />}
      </div>
      <EarlierOutages story={story} />
      <div className={story.charts.length > 0 ? "split section grow" : "section grow"}>
        {story.charts.length > 0 && (
          <WhatChanged cluster={story.cluster} charts={story.charts} marks={marks}>
            {(range) => <IncidentWrites story={story} charted={range} />}
          </WhatChanged>
        )}
        <div>
          {silencing && firing.length > 0 && (
            <SilenceForm
              silences={silencesOf([...firing, ...firing.flatMap(pendingOf(listed).foldedInto)])}
              alerts={listed.length > 0 ? listed : firing}
              onClose={() => setSilencing(false)}
            />
          )}
          <Timeline story={story} />
        </div>
      </div>
    </div>
  );
}

export function IncidentScreen({ id }: { id: string }) {
  return (
    <Block of={useIncident(id)} unknown={(problem) => <NotRead problem={problem} />}>
      {(story) => <Incident key={story.id} story={story} />}
    </Block>
  );
}
