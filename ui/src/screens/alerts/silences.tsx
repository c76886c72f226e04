// Silences, and how to end them.
import { ActionButton, useAction } from "../../components/action";
import { Block, ProblemText } from "../../components/block";
import { Moment } from "../../components/moment";
import { Prose } from "../../components/prose";
import { change } from "../../data/client";
import { MINUTE, resources, useNow } from "../../data/page";
import { useRights } from "../../data/rights";
import { useSilences } from "../../data/silences";
import type { Alert, Silence } from "../../data/types";
import { byRank } from "../../judge/incidents";
import {
  groupSilences,
  isSpecific,
  listedSilences,
  mutes,
  type SilenceGroup,
  scopeOf,
  scopeText,
} from "../../judge/silence";
import { since } from "../../text/time";
import { UNKNOWN } from "../../text/units";

export function EndSilence({ parts }: { parts: readonly Silence[] }) {
  const end = useAction(async () => {
    try {
      for (const { id } of parts) await change("DELETE", `/api/v1/silences/${encodeURIComponent(id)}`);
    } finally {
      resources.refresh("/api/v1/");
    }
  });
  return (
    <>
      <ActionButton action={end} type="button" className="plain">
        End silence
      </ActionButton>
      <ProblemText problem={end.problem} />
    </>
  );
}

function Row({ group, alerts, now }: { group: SilenceGroup; alerts: readonly Alert[]; now: number }) {
  const { maySomewhere } = useRights();
  const [silence] = group;
  const [lead] = alerts
    .filter((alert) => isSpecific(group) && mutes(group, alert) && !alert.problem_ended_at)
    .sort(byRank);
  const isCancelled = Date.parse(silence.ends_at) < Date.parse(silence.starts_at);
  const hasEnded = silence.state === "expired";
  return (
    <tr className={hasEnded ? "muted" : undefined}>
      <td>{isCancelled ? "cancelled" : { active: "active", pending: "scheduled", expired: "ended" }[silence.state]}</td>
      <td className="wrap">
        {lead && <Prose text={lead.summary} cluster={lead.cluster} />}
        {group.map(({ id, matchers }) => {
          const scope = scopeOf(matchers);
          return (
            <p key={id} className={lead && "note"}>
              {scopeText(scope)}
              {scope.others.length > 0 && " with "}
              {scope.others.map((matcher) => (
                <span key={matcher} className="chip">
                  {matcher}
                </span>
              ))}
            </p>
          );
        })}
      </td>
      <td data-before="from">
        <Moment at={silence.starts_at} now={now} text={since} />
      </td>
      <td data-before="until">
        <Moment at={isCancelled ? null : silence.ends_at} now={now} text={since} />
      </td>
      <td data-before="by">{silence.created_by ?? UNKNOWN}</td>
      <td className="wrap">{silence.comment ?? ""}</td>
      <td className="num">{!hasEnded && maySomewhere("alert") && <EndSilence parts={group} />}</td>
    </tr>
  );
}

export function Silences({ cluster, alerts }: { cluster: string | null; alerts: readonly Alert[] }) {
  const now = useNow(MINUTE);
  const answer = useSilences();
  const groups = groupSilences(listedSilences(cluster, answer.data?.silences ?? []));
  return (
    <Block of={answer}>
      {() =>
        groups.length === 0 ? (
          <p className="section">No silences.</p>
        ) : (
          <table className="silences top">
            <thead>
              <tr>
                <th>State</th>
                <th>Mutes</th>
                <th>From</th>
                <th>Until</th>
                <th>Created by</th>
                <th>Reason</th>
                <th />
              </tr>
            </thead>
            <tbody>
              {groups.map((group) => (
                <Row key={group[0].id} {...{ group, alerts, now }} />
              ))}
            </tbody>
          </table>
        )
      }
    </Block>
  );
}
