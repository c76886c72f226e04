// Silences, and how to end them.
import { ActionButton, useAction } from "../../components/action";
import { Block, ProblemText } from "../../components/block";
import { Moment } from "../../components/moment";
import { change } from "../../data/client";
import { MINUTE, resources, useNow } from "../../data/page";
import { useRights } from "../../data/rights";
import { useSilences } from "../../data/silences";
import type { Silence } from "../../data/types";
import { listedSilences } from "../../judge/silence";
import { since } from "../../text/time";
import { UNKNOWN } from "../../text/units";

function Row({ silence, now }: { silence: Silence; now: number }) {
  const { maySomewhere } = useRights();
  const end = useAction(async () => {
    await change("DELETE", `/api/v1/silences/${encodeURIComponent(silence.id)}`);
    resources.refresh("/api/v1/");
  });
  const isCancelled = Date.parse(silence.ends_at) < Date.parse(silence.starts_at);
  return (
    <tr>
      <td>{isCancelled ? "cancelled" : silence.state}</td>
      <td className="wrap">
        {silence.matchers.map((matcher) => (
          <span key={matcher} className="chip">
            {matcher}
          </span>
        ))}
      </td>
      <td data-before="from">
        <Moment at={silence.starts_at} now={now} text={since} />
      </td>
      <td data-before="until">
        <Moment at={isCancelled ? null : silence.ends_at} now={now} text={since} />
      </td>
      <td data-before="by">{silence.created_by ?? UNKNOWN}</td>
      <td className="wrap">{silence.comment ?? ""}</td>
      <td className="num">
        {silence.state !== "expired" && maySomewhere("alert") && (
          <ActionButton action={end} type="button" className="plain">
            End silence
          </ActionButton>
        )}
        <ProblemText problem={end.problem} />
      </td>
    </tr>
  );
}

export function Silences({ cluster }: { cluster: string | null }) {
  const now = useNow(MINUTE);
  const answer = useSilences();
  const silences = listedSilences(cluster, answer.data?.silences ?? []);
  return (
    <Block of={answer}>
      {() =>
        silences.length === 0 ? (
          <p className="section">No silences.</p>
        ) : (
          <table className="silences">
            <thead>
              <tr>
                <th>State</th>
                <th>Matchers</th>
                <th>From</th>
                <th>Until</th>
                <th>Created by</th>
                <th>Reason</th>
                <th />
              </tr>
            </thead>
            <tbody>
              {silences.map((silence) => (
                <Row key={silence.id} silence={silence} now={now} />
              ))}
            </tbody>
          </table>
        )
      }
    </Block>
  );
}
