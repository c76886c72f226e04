// Every rule with its last value and its settings: first those that fire, then those that the configuration changes.
import { runbookAddress, setParameters, useView } from "../../address";
import { Block } from "../../components/block";
import { Link } from "../../components/link";
import { Prose } from "../../components/prose";
import { RuleName } from "../../components/rule_name";
import { RuleSettings } from "../../components/rule_settings";
import { Sign, toneOf as toneOfSeverity } from "../../components/sign";
import { useRulesOf } from "../../data/rules";
import type { Alert, Rule } from "../../data/types";
import type { Tone } from "../../judge/member";
import { groupRules, type RuleGroup, rulesHeadline, SECTIONS, sectionOf, worstValue } from "../../judge/rules";
import { bySeverity } from "../../judge/severity";
import { valueText } from "../../judge/values";
import { list } from "../../text/units";

// The rules of one cluster are about 50 kB, and each alert requests them again.
const MOST_CLUSTERS = 30;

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

/** Empty: the rule has data, or does not need any. */
function missingText({ state, has_data, no_data_because: because, missing }: Rule): string {
  if (has_data || state === "off") return "";
  const why = because ?? missing.join(", ");
  return why ? `no data: ${why}` : "no data";
}

interface Props {
  /** The chosen cluster, or all of them. */
  clusters: readonly string[];
  alerts: readonly Alert[];
}

function Row({ group, clusters, alerts }: Props & { group: RuleGroup }) {
  const [rule] = group;
  const cluster = group.length === 1 ? rule.cluster : null;
  const value = worstValue(group);
  const name = <RuleName name={rule.name} />;
  return (
    <tr>
      <td className="wrap">
        <Sign tone={toneOf(rule, alerts)} />
        <b>{rule.kind === "own" ? name : <Link href={runbookAddress(rule.name, { cluster })}>{name}</Link>}</b>
        {group.length < clusters.length && ` in ${list(group.map((each) => each.cluster))}`}
        <p className="second">
          {rule.expr ? <code>{rule.expr}</code> : <Prose text={rule.help} />}
          {rule.origin && <span className="muted"> from {rule.origin}</span>}
        </p>
        {rule.fault && <p className="crit">{rule.fault}</p>}
      </td>
      <td className="wrap">
        <RuleSettings rule={rule} />
      </td>
      <td className="num" data-before={value === null ? undefined : "now"}>
        {value === null ? <span className="muted">{missingText(rule)}</span> : valueText(value, rule.unit)}
      </td>
    </tr>
  );
}

function Table({ rules, ...props }: Props & { rules: readonly Rule[] }) {
  // In the URL, so that Back from a runbook keeps it.
  const typed = useView().parameters.get("q") ?? "";
  const wanted = typed.trim().toLowerCase();
  const found = rules.filter(({ name, help, expr }) => `${name} ${help ?? expr}`.toLowerCase().includes(wanted));
  const groups = groupRules(found);
  const [title, rest] = rulesHeadline(rules);
  return (
    <>
      <div className="title">
        <div>
          <h1>
            {title} <span>{rest}</span>
          </h1>
          <p>
            To change a rule, add its name and a setting to <code>alerts.rules</code>, for example{" "}
            <code>{"{name: FsyncSlow, for: 5m}"}</code>.
          </p>
        </div>
        <div className="push">
          <input
            className="find"
            data-key="/"
            value={typed}
            onChange={(event) => setParameters({ q: event.target.value || null }, true)}
            placeholder="Find a rule"
            aria-label="Find a rule"
          />
        </div>
      </div>
      <table className="rules">
        {SECTIONS.map((section) => {
          const own = groups.filter(([rule]) => sectionOf(rule) === section);
          if (own.length === 0) return null;
          return (
            <tbody key={section}>
              <tr className="kind">
                <th scope="rowgroup">
                  <b>{section}</b> {own.length}
                </th>
                <th scope="col">Settings</th>
                <th scope="col" className="num" title="Latencies and error rates cover up to the last 10 minutes.">
                  Worst value
                </th>
              </tr>
              {own.map((group, index) => (
                <Row key={`${group[0].name} ${index}`} group={group} {...props} />
              ))}
            </tbody>
          );
        })}
      </table>
      {found.length === 0 && wanted && <p className="section">No rule matches “{typed.trim()}”.</p>}
    </>
  );
}

export function Rules({ clusters, alerts }: Props) {
  const areTooMany = clusters.length > MOST_CLUSTERS;
  const answer = useRulesOf(areTooMany ? [] : clusters);
  if (areTooMany) return <p className="section">Choose one of the {clusters.length} clusters to see its rules.</p>;
  return <Block of={answer}>{({ rules }) => <Table {...{ rules, clusters, alerts }} />}</Block>;
}
