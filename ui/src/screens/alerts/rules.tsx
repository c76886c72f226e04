// Every rule with its last value and its limits.
import { useState } from "react";
import { runbookAddress } from "../../address";
import { Prose } from "../../components/prose";
import { RuleName } from "../../components/rule_name";
import { Sign, toneOf as toneOfSeverity } from "../../components/sign";
import { query } from "../../data/client";
import { useResource } from "../../data/page";
import type { Alert, Rules as Answer, Rule } from "../../data/types";
import type { Tone } from "../../judge/member";
import { bySeverity } from "../../judge/severity";
import { valueText } from "../../judge/values";
import { age, UNKNOWN } from "../../text/units";

export const useRules = (cluster: string | null) =>
  useResource<Answer>(cluster === null ? null : query("/api/v1/rules", { cluster }), {
    every: 30_000,
    topics: ["alert"],
  });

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

export function Rules({ rules, alerts }: { rules: readonly Rule[]; alerts: readonly Alert[] }) {
  const [text, setText] = useState("");
  const found = rules.filter((rule) => rule.name.toLowerCase().includes(text.toLowerCase()));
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
          {found.map((rule) => (
            <tr key={`${rule.cluster} ${rule.name}`}>
              <td>
                <Sign tone={toneOf(rule, alerts)} />
                <a href={rule.kind === "built_in" ? runbookAddress(rule.name, { cluster: rule.cluster }) : undefined}>
                  <RuleName name={rule.name} />
                </a>
              </td>
              <td>{rule.state}</td>
              <td className="num">{rule.value === null ? UNKNOWN : valueText(rule.value, rule.unit)}</td>
              <td>{limitsOf(rule)}</td>
              <td className="num">{rule.for_seconds === 0 ? "immediately" : age(rule.for_seconds)}</td>
              <td className="wrap second">
                {rule.expr && whyOf(rule) === rule.expr ? <code>{rule.expr}</code> : <Prose text={whyOf(rule)} />}
              </td>
            </tr>
          ))}
        </tbody>
      </table>
    </>
  );
}
