#include "app/cluster_step.hpp"

#include <algorithm>
#include <vector>

#include "alert/rules/reported.hpp"

namespace etcdmon::app {

// Waits for the members' names, since an alert would otherwise change its subject, and for the
// first answer of each member, which would otherwise count as missing.
bool is_ready_for_rules(const model::ClusterView& view, SteadyTime started) {
  if (view.observation.at.steady - started >= kFirstAnswersTimeout) return true;
  return !view.observation.membership.members.empty() &&
         std::ranges::none_of(view.assessment.members, [](const auto& member) {
           return member.state.contact == model::Contact::kUntried;
         });
}

std::optional<WallTime> loss_accepted_at(
    std::string_view cluster, const std::map<std::string, alert::Acknowledgement>& acknowledgements,
    WallTime now) {
  if (acknowledgements.empty()) return std::nullopt;
  for (const auto rule : {alert::kDataLost, name_of(model::Check::kDataRolledBack)}) {
    const auto found = acknowledgements.find(alert::fingerprint(cluster, rule, {}));
    if (found != acknowledgements.end() && found->second.active(now)) return found->second.at;
  }
  return std::nullopt;
}

collect::JudgeStatePtr judge_state_of(const alert::EngineState& alerts, Now now) {
  std::vector<model::Alert> firing;
  for (const auto& [id, record] : alerts) {
    if (record.alert.state == model::AlertState::kFiring) firing.push_back(record.alert);
  }
  return collect::make_judge_state(firing, now);
}

}  // namespace etcdmon::app
