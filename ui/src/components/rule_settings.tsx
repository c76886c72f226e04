// The settings of a rule, with the keys and values of the configuration.
import { useRules } from "../data/rules";
import type { Rule } from "../data/types";
import { settingsOf } from "../judge/rules";

export function RuleSettings({ rule }: { rule: Rule }) {
  return settingsOf(rule).map(({ key, value, usual }) => (
    <span key={key} className="setting">
      <code className={usual === undefined ? undefined : "changed"}>
        {key}: {value}
      </code>
      {rule.direction === "below" && key in (rule.limits ?? {}) && <span className="muted"> (lower limit)</span>}
      {usual && <span className="muted"> (default {usual})</span>}{" "}
    </span>
  ));
}

/** For a runbook, whose text has the default limits. */
export function ChangedRule({ name, cluster }: { name: string; cluster: string | undefined }) {
  const rule = useRules(cluster ?? null).data?.rules.find((each) => each.name === name && each.defaults);
  if (!rule) return null;
  return (
    <p className="changed-rule">
      <b>This rule is changed in {cluster}:</b> <RuleSettings rule={rule} />
      The runbook describes the defaults.
    </p>
  );
}
