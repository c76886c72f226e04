#include "alert/problem/failed_requests.hpp"

#include <algorithm>
#include <chrono>

#include "alert/rules/explains.hpp"
#include "alert/rules/rule.hpp"
#include "alert/rules/rule_input.hpp"
#include "model/periods.hpp"

namespace etcdmon::alert {

namespace {

// Its headline says more, also in the minute after its problem, while the rates still show it.
bool has_explaining_alert(const model::Alert& failures, const model::AlertList& alerts) {
  return std::ranges::any_of(*alerts, [&failures](const model::AlertPtr& other) {
    const bool ended_before =
        other->cleared_at && *other->cleared_at + std::chrono::minutes(1) < failures.pending_since;
    return other->state == model::AlertState::kFiring && other->severity > model::Severity::kInfo &&
           !ended_before && can_produce(ref_of(other->rule, {}), ref_of(failures.rule, {}));
  });
}

bool shows_present_failures(const model::Alert& alert, const model::Observation& seen,
                            const std::vector<model::MemberView>& members) {
  using model::Period;
  if (alert.rule != error_ratio_rule() || !alert.threshold) return false;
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

}  // namespace

std::string_view error_ratio_rule() {
  static const auto kName = std::ranges::find_if(catalogue(), [](const Rule& rule) {
                              return rule.chart && rule.chart->metric == model::Metric::kErrorRatio;
                            })->name;
  return kName;
}

bool requests_fail_now(const model::Alert& alert, const model::Observation& seen,
                       const std::vector<model::MemberView>& members,
                       const model::AlertList& alerts) {
  return shows_present_failures(alert, seen, members) && !has_explaining_alert(alert, alerts);
}

bool any_requests_fail_now(const model::ClusterView& cluster) {
  // The headline of each alert asks this, and a cluster may have thousands.
  const auto has_failures = [](const model::MemberView& member) {
    return member.recent.error_ratio > 0.0;
  };
  return std::ranges::any_of(cluster.members, has_failures) &&
         std::ranges::any_of(*cluster.alerts, [&cluster](const model::AlertPtr& alert) {
           return shows_present_failures(*alert, cluster.observation, cluster.members);
         });
}

}  // namespace etcdmon::alert
