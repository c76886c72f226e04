#include "app/cluster_step.hpp"

#include <algorithm>
#include <vector>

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

collect::JudgeStatePtr judge_state_of(const alert::EngineState& alerts, Now now) {
  std::vector<model::Alert> firing;
  for (const auto& [id, record] : alerts) {
    if (record.alert.state == model::AlertState::kFiring) firing.push_back(record.alert);
  }
  return collect::make_judge_state(firing, now);
}

}  // namespace etcdmon::app
