#include "alert/cause/stated_by.hpp"

#include "alert/rules/rule.hpp"

namespace etcdmon::alert {

model::Diagnosis stated_by(const model::Alert& alert) {
  // The details of these only say what was observed, which request failed, or what is proposed.
  using enum ProblemKind;
  constexpr auto kObserved = kinds::kLostMember | kinds::kGrowing | kinds::kSymptoms |
                             kCutOffMember | kPartition | kMonitorIsolated | kNoQuorum |
                             kFullDatabase | kTwoLeaders | kDisputedLeader | kProposedRepair;
  const auto* const rule = find_rule(alert.rule);
  // The description of a user's rule says what the rule is for, not why it fires.
  if (rule == nullptr) return {};
  // Such an alert is the only record of what has happened, and of how much was lost.
  if (rule->problem == kExpiredLeases && alert.state == model::AlertState::kFiring) {
    return {.kind = model::CauseKind::kAlert,
            .text = alert.summary + ' ' + alert.detail,
            .certainty = model::Certainty::kCertain};
  }
  const bool only_observes = rule->measures() || kObserved.has(rule->problem);
  if (only_observes || alert.detail.empty()) return {};
  return {.kind = model::CauseKind::kAlert,
          .text = alert.detail,
          .certainty = model::Certainty::kCertain};
}

}  // namespace etcdmon::alert
