// Alerts: those of now, and the tabs about rules, silences and channels.
import { useState } from "react";
import { setParameters, useView } from "../address";
import { Block } from "../components/block";
import { Pick } from "../components/pick";
import { ReadOnly } from "../components/read_only";
import { Sign } from "../components/sign";
import { usePageTitle } from "../components/title";
import { useListedAlerts } from "../data/alerts";
import { useChannels, useClusters, useMembers } from "../data/cluster";
import { useRights } from "../data/rights";
import { useRules } from "../data/rules";
import type { Alert } from "../data/types";
import { channelsSummary } from "../judge/channel";
import { byName, nameOf } from "../judge/member";
import { informationalOf, seriousOf } from "../judge/severity";
import { matchersOf, silencesOf } from "../judge/silence";
import { count } from "../text/units";
import { Channels } from "./alerts/channels";
import { AlertHistory } from "./alerts/history";
import { Now } from "./alerts/now";
import { Rules } from "./alerts/rules";
import { SilenceForm } from "./alerts/silence_form";
import { Silences } from "./alerts/silences";

const NO_ALERTS: readonly Alert[] = [];

const NO_CHANNELS = "Channels serve all clusters, so only a role for all clusters can see them.";

const TABS = [
  { value: "now", text: "Active" },
  { value: "history", text: "History" },
  { value: "rules", text: "Rules" },
  { value: "silences", text: "Silences" },
  { value: "channels", text: "Channels" },
] as const;

function ChannelState() {
  const { data, problem } = useChannels();
  if (problem) return <span className="second">Channel status is unavailable.</span>;
  if (!data) return null;
  const { fails, text } = channelsSummary(data.channels);
  return (
    <span className={fails ? "crit" : "second"}>
      {fails && <Sign tone="crit" />}
      {text}
    </span>
  );
}

/** What the form begins with: the leading alert to silence, or nothing but matchers. */
interface Draft {
  silences: string[][];
  alert?: Alert | undefined;
}

export function Alerts({ cluster }: { cluster: string | null }) {
  const { parameters } = useView();
  const { known, may } = useRights();
  const tab = parameters.get("tab") ?? "now";
  const answer = useListedAlerts(cluster);
  const alerts = answer.data ?? NO_ALERTS;
  const clusters = useClusters().data?.clusters.map((each) => each.name) ?? [];
  // For all clusters, the first one supplies the names of the rules.
  const rules = useRules(cluster ?? clusters[0] ?? null).data?.rules ?? [];
  const [draft, setDraft] = useState<Draft>();
  const members = useMembers(draft ? cluster : null).data?.members ?? [];
  // Some rules have no data on a healthy cluster, and say why.
  const withoutData = rules.filter((rule) => !rule.has_data && rule.state !== "off" && !rule.no_data_because).length;
  const infos = informationalOf(alerts).length;
  const firing = `${count(seriousOf(alerts).length, "alert")} firing${infos ? `, plus ${infos} informational` : ""}`;
  const isKnown = answer.data !== undefined && !answer.problem;
  usePageTitle(`${isKnown ? firing : "Alerts"}${cluster ? ` · ${cluster}` : ""}`);
  const allowed = (cluster === null ? clusters : [cluster]).filter((name) => may("alert", name));
  // A role for some clusters cannot silence all of them.
  const silenced = may("alert") ? (cluster ?? "") : allowed[0];
  const choices = {
    cluster: cluster === null ? allowed : [],
    rule: [...new Set(rules.map((rule) => rule.name))].sort((a, b) => a.localeCompare(b, "en")),
    subject: byName(members).map(nameOf),
  };
  return (
    <>
      {tab !== "rules" && <h1 className="hidden">Alerts</h1>}
      <div className="tools">
        <Pick
          label="List"
          choices={TABS.filter(({ value }) => value !== "channels" || may("read"))}
          value={tab}
          onPick={(value) => setParameters({ tab: value === "now" ? null : value, q: null })}
        />
        {silenced !== undefined && (
          <button type="button" onClick={() => setDraft({ silences: [matchersOf({ cluster: silenced })] })}>
            New silence
          </button>
        )}
        {withoutData > 0 && (cluster !== null || clusters.length === 1) && (
          <span className="second">{count(withoutData, "rule")} without data</span>
        )}
        <span className="push">{tab !== "channels" && may("read") && <ChannelState />}</span>
      </div>
      {(tab === "now" || tab === "silences") && <ReadOnly action="alert" cluster={cluster} />}
      <div className={draft ? "with-aside" : undefined}>
        <div>
          {tab === "now" && (
            <Block of={answer}>
              {() => (
                <Now
                  {...{ cluster, alerts, rules }}
                  selected={draft?.alert?.id}
                  onSilence={(chosen) => setDraft({ silences: silencesOf(chosen), alert: chosen[0] })}
                />
              )}
            </Block>
          )}
          {tab === "history" && <AlertHistory cluster={cluster} />}
          {tab === "rules" && <Rules clusters={cluster === null ? clusters : [cluster]} alerts={alerts} />}
          {tab === "silences" && <Silences cluster={cluster} alerts={alerts} />}
          {tab === "channels" && (may("read") ? <Channels /> : known && <p className="section">{NO_CHANNELS}</p>)}
        </div>
        {draft && (
          <SilenceForm
            key={draft.silences.join()}
            silences={draft.silences}
            choices={draft.alert ? undefined : choices}
            alerts={alerts}
            onClose={() => setDraft(undefined)}
            onCreated={draft.alert ? undefined : () => setParameters({ tab: "silences" })}
          />
        )}
      </div>
    </>
  );
}
