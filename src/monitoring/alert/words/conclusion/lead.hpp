// alert/words/conclusion/lead.hpp: chooses the problem to work on, with its member, cause and step.
// Pure.
#pragma once

#include <map>
#include <optional>
#include <span>
#include <string>

#include "alert/cause/alert_causes.hpp"
#include "alert/words/command/access.hpp"
#include "alert/words/headline/ranked_view.hpp"
#include "model/cluster_view.hpp"

namespace etcdmon::alert {

struct LeadSources {
  const Engine& engine;
  const AlertCauses& causes;
  const EtcdAccess& access;
  const RuleInput& input;  ///< of the engine's last step
};

/// The observed problem that the headline names selects the member and the step; without one, the
/// worst verdict does. nullopt: there is nothing to do. `input` was that of the engine's last step.
std::optional<model::Lead> choose_lead(const model::ClusterView& view, const RankedView& ranked,
                                       const LeadSources& from);

/// Adds the runbook, and the cause if one is measured and explains the problem of the lead.
/// Otherwise it adds what else was observed.
void explain_lead(const model::ClusterView& view, const RankedView& ranked, model::Lead& lead);

/// The same choice among the alerts of each open incident. The incident with the cluster's problem
/// has the cluster's lead. `of_alerts`: see problems_of_alerts().
std::map<std::string, model::Lead, std::less<>> leads_of_incidents(
    const model::ClusterView& view, const RankedView& ranked, std::span<const Problem> of_alerts,
    const std::optional<model::Lead>& of_cluster);

}  // namespace etcdmon::alert
