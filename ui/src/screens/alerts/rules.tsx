// Every rule with its last value and its limits.
import { useState } from "react";
import { runbookAddress } from "../../address";
import { Block } from "../../components/block";
import { Prose } from "../../components/prose";
import { RuleName } from "../../components/rule_name";
import { Sign, toneOf as toneOfSeverity } from "../../components/sign";
import { query } from "../../data/client";
import { useResource } from "../../data/page";
import type { Alert, Rules as Answer, Rule } from "../../data/types";
import type { Tone } from "../../judge/member";
import { groupRules, type RuleGroup, worstValue } from "../../judge/rules";
import { bySeverity } from "../../judge/severity";
import { valueText } from "../../judge/values";
import { age, list, UNKNOWN } from "../../text/units";

const PATH = "/api/v1/rules";
const LIVE = { every: 30_000, topics: ["alert"] } as const;
// The rules of one cluster are about 50 kB, and each alert requests them again.
const MOST_CLUSTERS = 30;

export const useRules = (cluster: string | null) =>
  useResource<Answer>(cluster === null ? null : query(PATH, { cluster }), LIVE);

function toneOf(rule: Rule, alerts: readonly Alert[]): Tone {
  if (rule.fault) return "crit";
  if (rule.state === "firing") {
    const [worst] = alerts
      .filter((alert) => alert.state === "firing" && alert.rule === rule.name && alert.cluster === rule.cluster)
      .sort(bySeverity);
    return worst ? toneOfSeverity(worst.severity) : "warn";
  }
  if (rule.state === "pending") return "info";
  return rule.has_data && rule.state !== "off" ? "ok" : "unknown";
}

function limitsOf({ limits, direction, unit, threshold }: Rule): string {
  const known = (["info", "warning", "critical"] as const).flatMap((severity) => {
    const limit = limits?.[severity];
    return limit == null ? [] : [[severity, direction, valueText(limit, unit)].filter(Boolean).join(" ")];
  });
  return known.join(", ") || (threshold === null ? "" : valueText(threshold, unit));
}

const whyOf = (rule: Rule) =>
  rule.fault ??
  (rule.no_data_because ? `No data: ${rule.no_data_because}.` : null) ??
  (rule.missing.length > 0 ? `No data: ${rule.missing.join(", ")}` : (rule.help ?? rule.expr ?? ""));

const waitText = (seconds: number) => (seconds === 0 ? "immediately" : age(seconds));

function waitsOf({ for_seconds: usual, for_critical_seconds: critical }: Rule): string {
  return critical == null || critical === usual
    ? waitText(usual)
    : `${waitText(usual)}, critical ${waitText(critical)}`;
}

interface Props {
  /** The chosen cluster, or all of them. */
  clusters: readonly string[];
  alerts: readonly Alert[];
}

function Row({ group, clusters, alerts }: Props & { group: RuleGroup }) {
  const [rule] = group;
  const cluster = group.length === 1 ? rule.cluster : null;
  const isEverywhere = group.length === clusters.length;
  const value = worstValue(group);
  return (
    <tr>
      <td>
        <Sign tone={toneOf(rule, alerts)} />
        <a href={rule.kind === "built_in" ? runbookAddress(rule.name, { cluster }) : undefined}>
          <RuleName name={rule.name} />
        </a>
      </td>
      <td className={isEverywhere ? undefined : "wrap"}>
        {rule.state}
        {!isEverywhere && ` in ${list(group.map((each) => each.cluster))}`}
      </td>
      <td className="num">{value === null ? UNKNOWN : valueText(value, rule.unit)}</td>
      <td>{limitsOf(rule)}</td>
      <td className="num">{waitsOf(rule)}</td>
      <td className="wrap second">
        {rule.expr && whyOf(rule) === rule.expr ? <code>{rule.expr}</code> : <Prose text={whyOf(rule)} />}
      </td>
    </tr>
  );
}

function Table({ rules, ...props }: Props & { rules: readonly Rule[] }) {
  const [text, setText] = useState("");
  const found = rules.filter((rule) => rule.name.toLowerCase().includes(text.trim().toLowerCase()));
  return (
    <>
      <input
        className="find"
        data-key="/"
        value={text}
        onChange={(event) => setText(event.target.value)}
        placeholder="Find a rule"
        aria-label="Find a rule"
      />
      <p className="second rules-note">
        Latencies and error rates cover up to the last 10 minutes, so they can exceed a threshold after the problem has
        ended.
      </p>
      <table className="rules">
        <thead>
          <tr>
            <th>Rule</th>
            <th>State</th>
            <th className="num">Value</th>
            <th>Thresholds</th>
            <th className="num">Fires after</th>
            <th>Description</th>
          </tr>
        </thead>
        <tbody>
          {groupRules(found).map((group) => (
            <Row key={`${group[0].cluster} ${group[0].name}`} group={group} {...props} />
          ))}
        </tbody>
      </table>
      {found.length === 0 && <p className="section">No rule matches “{text.trim()}”.</p>}
    </>
  );
}

export function Rules({ clusters, alerts }: Props) {
  const areTooMany = clusters.length > MOST_CLUSTERS;
  const path = query(PATH, { cluster: clusters.length === 1 ? clusters[0] : null });
  const answer = useResource<Answer>(areTooMany ? null : path, LIVE);
  if (areTooMany) return <p className="section">Choose one of the {clusters.length} clusters to see its rules.</p>;
  return <Block of={answer}>{({ rules }) => <Table {...{ rules, clusters, alerts }} />}</Block>;
}
