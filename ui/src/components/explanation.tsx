// The problems at a time with their causes, what changed, and earlier problems.
import { address } from "../address";
import { query } from "../data/client";
import { useResource } from "../data/page";
import type { Explanation as Answer, ExplainedFinding, ExplainedProblem } from "../data/types";
import { causeLabel } from "../text/incident";
import { moment, parse, since as toTheMinute } from "../text/time";
import { Block } from "./block";
import { Link } from "./link";
import { Moment } from "./moment";
import { Prose } from "./prose";
import { Sign, toneOf } from "./sign";

const HALF_HOUR = 1_800_000;

/** The charts around the finding. */
function chartsOf(cluster: string, { at }: ExplainedFinding): string {
  const time = (offset: number) => new Date((parse(at) ?? 0) + offset).toISOString();
  return query(address(cluster, "metrics"), { from: time(-HALF_HOUR), to: time(HALF_HOUR) });
}

function Finding({ cluster, finding, now }: { cluster: string; finding: ExplainedFinding; now: number }) {
  return (
    <li>
      <Moment at={finding.at} now={now} text={finding.is_to_the_minute ? toTheMinute : moment} />
      <Sign tone="info" />
      <span>
        {finding.text}
        {finding.kind === "metric" && (
          <>
            {" "}
            <Link href={chartsOf(cluster, finding)} data-row>
              Charts
            </Link>
          </>
        )}
      </span>
    </li>
  );
}

interface ProblemsProps {
  title: string;
  problems: readonly ExplainedProblem[];
  now: number;
  /** What follows the text of a problem. */
  more: (problem: ExplainedProblem) => string;
}

function Problems({ title, problems: all, now, more }: ProblemsProps) {
  const problems = all.filter((problem) => !problem.is_folded);
  if (problems.length === 0) return null;
  return (
    <>
      <h3>{title}</h3>
      <ol className="tape">
        {problems.map((problem) => (
          <li key={`${problem.since} ${problem.rule} ${problem.subject}`}>
            <Moment at={problem.since} now={now} />
            <Sign tone={problem.past_text ? "info" : toneOf(problem.severity)} />
            <span>
              {problem.past_text ?? problem.text} <span className="muted">{more(problem)}</span>
            </span>
          </li>
        ))}
      </ol>
    </>
  );
}

const isChange = (finding: ExplainedFinding) => !finding.of_problem && !finding.is_minor;

const causeText = ({ cause }: ExplainedProblem) =>
  cause ? `${causeLabel(cause)}: ${cause.text}` : "The cause is not known.";

const endText = ({ since, until }: ExplainedProblem, now: number) =>
  until === since ? "" : `Ended at ${moment(parse(until) ?? now, now)}. `;

interface Props {
  cluster: string;
  /** A time of the API. */
  at: string;
  now: number;
}

export function Explanation({ cluster, at, now }: Props) {
  const answer = useResource<Answer>(query("/api/v1/explain", { cluster, at }), {});
  return (
    <section className="explanation" aria-live="polite" aria-label="What happened before">
      <h2>
        What happened before {moment(parse(at) ?? now, now)}{" "}
        <small>
          <Link href={query(address(cluster), { at })}>View the cluster at this time</Link>
        </small>
      </h2>
      <Block of={answer}>
        {({ summary, problems = [], earlier = [], findings, missing, history_since: since }) => (
          <>
            <p className="summary">{summary}</p>
            {problems[0]?.effects?.map((effect) => (
              <p key={effect} className="second">
                Effect: {effect}
              </p>
            ))}
            <Problems title="Other problems at that time" problems={problems.slice(1)} now={now} more={causeText} />
            {findings.some(isChange) && (
              <>
                <h3>What changed</h3>
                <ol className="tape">
                  {findings.filter(isChange).map((finding) => (
                    <Finding key={finding.rank} {...{ cluster, finding, now }} />
                  ))}
                </ol>
              </>
            )}
            <Problems
              title="Earlier problems"
              problems={earlier}
              now={now}
              more={(problem) => endText(problem, now) + causeText(problem)}
            />
            {missing && (
              <p className="note">
                <Prose text={missing} />
              </p>
            )}
            {since && <p className="note">History starts at {moment(parse(since) ?? now, now)}.</p>}
          </>
        )}
      </Block>
    </section>
  );
}
