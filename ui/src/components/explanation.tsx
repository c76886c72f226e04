// The causes that were diagnosed around a time, with events and unusual values.
import { address } from "../address";
import { query } from "../data/client";
import { useResource } from "../data/page";
import type { Explanation as Answer, ExplainedFinding } from "../data/types";
import { moment, parse } from "../text/time";
import { Block } from "./block";
import { Link } from "./link";
import { Moment } from "./moment";
import { Prose } from "./prose";
import { Sign } from "./sign";

const HALF_HOUR = 1_800_000;

/** The charts around the finding. */
function chartsOf(cluster: string, { at }: ExplainedFinding): string {
  const time = (offset: number) => new Date((parse(at) ?? 0) + offset).toISOString();
  return query(address(cluster, "metrics"), { from: time(-HALF_HOUR), to: time(HALF_HOUR) });
}

function Finding({ cluster, finding, now }: { cluster: string; finding: ExplainedFinding; now: number }) {
  const isCause = Boolean(finding.certainty);
  return (
    <li>
      <Moment at={finding.at} now={now} />
      <Sign tone={isCause && !finding.ended_at ? "warn" : "info"} />
      <span>
        {isCause ? <b>{finding.text}</b> : finding.text}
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
        {({ summary, findings, missing, history_since: since }) => (
          <>
            <p className="summary">{summary}</p>
            {findings.length > 0 && (
              <ol className="tape">
                {findings.map((finding) => (
                  <Finding key={finding.rank} {...{ cluster, finding, now }} />
                ))}
              </ol>
            )}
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
