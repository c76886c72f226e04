#include "alert/headline/failed_requests.hpp"

#include <algorithm>
#include <chrono>

#include "alert/incident/consequences.hpp"
#include "alert/rule_input.hpp"
#include "model/periods.hpp"

namespace etcdmon::alert {

namespace {

// Its headline says more, also in the minute after its problem, while the rates still show it.
bool has_explaining_alert(const model::AlertList& alerts) {
  return std::ranges::any_of(*alerts, [](const model::AlertPtr& other) {
    return other->state == model::AlertState::kFiring && other->severity > model::Severity::kInfo &&
           other->rule != kFailedRequests && explains(other->rule, kFailedRequests);
  });
}

}  // namespace

bool requests_fail_now(const model::Alert& alert, const model::Observation& seen,
                       const std::vector<model::MemberView>& members,
                       const model::AlertList& alerts) {
  using model::Period;
  if (alert.rule != kFailedRequests || !alert.threshold || has_explaining_alert(alerts))
    return false;
  const auto found = std::ranges::find(seen.members, alert.subject, &subject_of);
  const auto index = static_cast<std::size_t>(found - seen.members.begin());
  if (index >= members.size()) return false;
  const auto& member = members[index];
  // Without short values, the present is unknown. A short burst would make the headline flap.
  constexpr std::chrono::seconds kFailuresHold{15};
  if (!member.short_values || seen.at.wall - alert.pending_since < kFailuresHold) return false;
  const auto ratio_in = [&member](Period period) {
    return value_in(period, member, model::Metric::kErrorRatio);
  };
  return ratio_in(Period::kNow) > *alert.threshold / 100 && ratio_in(Period::kLastInterval) > 0.0 &&
         member.recent.error_ratio > 0.0;
}

}  // namespace etcdmon::alert
