// The headline of a cluster: quorum bar, headline and impact. A band across the page if applications are affected.
import { type ReactNode, useEffect, useRef } from "react";
import { Problem } from "../data/client";
import { MINUTE, useConnection, useNow } from "../data/page";
import type { Headline } from "../data/types";
import { loading, outOfDate, wordsOf } from "../judge/headline";
import { sentence } from "../text/sentence";
import { since } from "../text/time";
import { age } from "../text/units";
import { Loading, TryAgain } from "./block";
import { NoFacts } from "./facts";
import { Figures } from "./figures";
import { NoMembers } from "./member_table";
import { Moment } from "./moment";
import { type Quorum, QuorumBar, quorumOf, quorumText } from "./quorum_bar";
import { Sign, toneOf } from "./sign";
import { usePageTitle } from "./title";

const CLASSES: Record<Headline["tone"], string> = {
  critical: "band critical",
  warning: "band warning",
  notice: "risk",
  ok: "",
  unknown: "unsure",
};

interface Known {
  headline: Headline;
  at: string | null;
}

/** The newest known headline of this page, while the present one is not known. */
function useEarlier(headline: Headline, at: string | null): Known | undefined {
  const known = useRef<Known>();
  useEffect(() => {
    if (headline.tone !== "unknown") known.current = { headline, at };
  }, [headline, at]);
  return headline.tone === "unknown" ? known.current : undefined;
}

/** For a headline about the present, which is unknown while the monitor does not respond. */
export function usePresent(headline: Headline): Headline {
  const { live, fault } = useConnection();
  return live ? headline : outOfDate(fault);
}

interface Props {
  headline: Headline;
  /** Time of the status. */
  at?: string | null;
  quorum?: Quorum;
  /** Below the impact: who works on it. */
  note?: string;
  /** Buttons. */
  children?: ReactNode;
}

export function HeadlineSection({ headline, at = null, quorum, note, children }: Props) {
  const now = useNow(MINUTE);
  const earlier = useEarlier(headline, at);
  const isBand = headline.tone === "critical" || headline.tone === "warning";
  const { text, impact, inUtc } = wordsOf(headline, now);
  const before = earlier && wordsOf(earlier.headline, now);
  return (
    <section className={`headline ${CLASSES[headline.tone]}`}>
      {quorum && (
        <div className="voters">
          <QuorumBar quorum={quorum} size="large" />
          <span aria-hidden="true">{quorumText(quorum)}</span>
        </div>
      )}
      <div>
        <div role={isBand ? "alert" : "status"}>
          <h1 title={inUtc}>
            {headline.tone === "notice" && <Sign tone={toneOf("notice")} />}
            <Figures text={text} />{" "}
            <span>
              <Figures text={impact} />
            </span>
          </h1>
        </div>
        {note && (
          <p>
            <Figures text={note} />
          </p>
        )}
        {earlier && before && (
          <p title={before.inUtc}>
            Last known state, at <Moment at={earlier.at} now={now} text={since} />: {before.text} {before.impact}
          </p>
        )}
      </div>
      {children && <div className="act">{children}</div>}
    </section>
  );
}

const WAITED = 1000;

/** Stands for an overview before its state was read. `cluster`: null for all clusters. */
export function NoHeadline({ cluster, problem }: { cluster: string | null; problem: Error | undefined }) {
  const { live, fault, waiting } = useConnection();
  const isLoading = live && !problem;
  const headline = isLoading
    ? loading(cluster ?? "the clusters")
    : outOfDate(problem instanceof Problem ? "error" : fault);
  usePageTitle(`${cluster ?? "Clusters"}: ${headline.text}`, quorumOf(undefined), headline.tone);
  const note =
    isLoading && waiting >= WAITED ? `etcd-monitor has not responded for ${age(waiting / 1000)}.` : undefined;
  return (
    <div aria-busy={isLoading}>
      <HeadlineSection headline={headline} note={note ?? sentence(problem?.message)}>
        {problem && <TryAgain />}
      </HeadlineSection>
      {isLoading && cluster === null && <Loading rows={9} />}
      {isLoading && cluster !== null && (
        <>
          <NoFacts />
          <section className="section">
            <NoMembers />
          </section>
          <div className="split section">
            <section>
              <h2>Last hour</h2>
              <Loading />
            </section>
            <section>
              <h2>Events</h2>
              <Loading />
            </section>
          </div>
        </>
      )}
    </div>
  );
}
