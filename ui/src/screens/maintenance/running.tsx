// Planned work that runs or will start: whether the next member may be stopped, and how to do that.
import { address, go } from "../../address";
import { HeadlineSection, usePresent } from "../../components/headline";
import { NextStep } from "../../components/next_step";
import { OutageNote } from "../../components/outage_note";
import { Question } from "../../components/question";
import { quorumOf } from "../../components/quorum_bar";
import { ReadOnly } from "../../components/read_only";
import { usePageTitle } from "../../components/title";
import { useMembers, useStatus } from "../../data/cluster";
import { endMaintenance, moveEnd } from "../../data/maintenance";
import { MINUTE, useNow } from "../../data/page";
import { useRights } from "../../data/rights";
import type { Maintenance } from "../../data/types";
import { wordsOf } from "../../judge/headline";
import { nameOf } from "../../judge/member";
import { parse, since } from "../../text/time";
import { age, count, list } from "../../text/units";
import { StillSent, Suppressed, WorkTable } from "./parts";

const LONGER = 30 * MINUTE;
const END = {
  text: "End now",
  title: "End the maintenance now?",
  effect: "Suppression stops. Alerts that are still firing are sent immediately.",
  confirm: "End maintenance",
};
const CANCEL = {
  text: "Cancel the maintenance",
  title: "Cancel the scheduled maintenance?",
  effect: "It will not start, and no alerts will be suppressed.",
  confirm: "Cancel the maintenance",
};

/** "Maintenance by ann since 14:05: “etcd 3.6.13”. 2 of 3 members are done." */
function noteOf(work: Maintenance, now: number): string {
  const begins = since(parse(work.starts_at) ?? now, now);
  const who = `Maintenance by ${work.by} ${work.state === "planned" ? "from" : "since"} ${begins}`;
  const why = work.reason ? `: “${work.reason}”` : "";
  return `${who}${why}. ${work.done} of ${count(work.members.length, "member")} ${work.done === 1 || work.members.length === 1 ? "is" : "are"} done.`;
}

function Time({ work, now }: { work: Maintenance; now: number }) {
  const { may } = useRights();
  const [from, to] = [parse(work.starts_at) ?? now, parse(work.until) ?? now];
  const part = Math.min(1, Math.max(0, (now - from) / Math.max(1, to - from)));
  const id = work.id ?? "";
  const down = useMembers(work.cluster).data?.members.filter((member) => !member.responds) ?? [];
  const warning = `${list(down.map(nameOf))} ${down.length === 1 ? "is" : "are"} still down.`;
  const end = down.length === 0 ? END : { ...END, effect: `${warning} ${END.effect}` };
  return (
    <section className="section">
      <h2>
        Until {since(to, now)} <small>{age((to - Math.max(from, now)) / 1000)} left</small>
      </h2>
      <svg className="time-left" width="100%" height="6" aria-hidden="true">
        <rect className="track" width="100%" height="6" />
        <rect className="value" width={`${100 * part}%`} height="6" />
      </svg>
      <ReadOnly action="alert" cluster={work.cluster} />
      {may("alert", work.cluster) && (
        <p className="actions">
          <Question
            {...(work.state === "planned" ? CANCEL : end)}
            onConfirm={async () => {
              await endMaintenance(id);
              if (work.state === "running") go(address(null, "maintenance", id));
            }}
          />
          <Question
            text="Extend by 30 min"
            title="Extend the maintenance by 30 minutes?"
            effect={`It will end at ${since(to + LONGER, now)}.`}
            confirm="Extend"
            onConfirm={async () => {
              await moveEnd(id, to + LONGER);
            }}
          />
        </p>
      )}
    </section>
  );
}

export function RunningMaintenance({ work }: { work: Maintenance }) {
  const now = useNow(10_000);
  const status = useStatus(work.cluster).data;
  const [first, second] = work.steps;
  // An outage matters more than the progress of the work.
  const hasOutage = work.state === "running" && status?.headline.tone === "critical";
  const headline = usePresent(hasOutage ? status.headline : work.headline);
  usePageTitle(`${wordsOf(headline, now).text} · ${work.cluster}`, quorumOf(status), headline.tone);
  return (
    <>
      <HeadlineSection
        headline={headline}
        at={status?.timestamp ?? null}
        quorum={quorumOf(status)}
        note={noteOf(work, now)}
      />
      {work.state === "planned" && <OutageNote cluster={work.cluster} />}
      {first && (
        <div className="next">
          <NextStep advice={{ ...first, runbook: null }} finding={undefined} />
          {second && <NextStep title="Then" advice={{ ...second, runbook: null }} finding={undefined} />}
        </div>
      )}
      <div className="split">
        <WorkTable work={work} now={now} />
        <div>
          <Time work={work} now={now} />
          <Suppressed work={work} title="Suppressed so far" now={now} />
          <StillSent work={work} />
        </div>
      </div>
    </>
  );
}
