#include "prefixes/counted_member.hpp"

#include <algorithm>
#include <cstddef>
#include <cstdint>

#include <fmt/format.h>

#include "alert/cause/diagnosis.hpp"
#include "alert/rule.hpp"
#include "repair/facts.hpp"

namespace etcdmon::prefixes {

namespace {

// Entries that a follower may be behind the leader: less than a second of a busy cluster.
constexpr std::uint64_t kMaxCountedLag = 5'000;

std::string find_slowness(const model::ClusterView& view) {
  const auto cause = alert::diagnose(alert::symptoms_of(view));
  // Members that are far from each other are no slower for a client of one of them.
  if (cause.is_known() && cause.kind != model::CauseKind::kNetwork)
    return cause.text.substr(0, cause.text.find_last_not_of('.') + 1);
  const auto slow = std::ranges::find_if(*view.alerts, [](const model::AlertPtr& alert) {
    const auto* const rule = alert::find_rule(alert->rule);
    return rule != nullptr && rule->relations.delays_key_counts;
  });
  return slow == view.alerts->end()
             ? std::string()
             : fmt::format("reads are slow: see the alert {}", (*slow)->rule);
}

std::string find_count_obstacle(const model::ClusterView& view, SteadyTime now) {
  if (auto obstacle = repair::find_obstacle(view, now); !obstacle.empty()) return obstacle;
  // A repair may begin in spite of a NOSPACE alarm, a count may not.
  if (!view.assessment.healthy.value_or(false)) return "the cluster is unhealthy";
  if (view.assessment.quorum.failures_tolerated < 1)
    return "the cluster would lose its quorum if one more member failed";
  return find_slowness(view);
}

}  // namespace

CountedMember choose_counted_member(const model::ClusterView& view, SteadyTime now,
                                    MemberId current) {
  CountedMember chosen{.obstacle = find_count_obstacle(view, now)};
  if (!chosen.obstacle.empty()) return chosen;
  auto least_lag = kMaxCountedLag + 1;
  const auto& members = view.assessment.members;
  for (std::size_t i = 0; i < members.size(); ++i) {
    const auto lag = members[i].lag.value_or(0);
    const bool is_wanted = current.none() || members[i].id == current;
    if (!is_wanted || !members[i].voter || members[i].leader || lag >= least_lag) continue;
    chosen.id = members[i].id;
    chosen.endpoint = view.observation.members[i].endpoint;
    least_lag = lag;
  }
  if (chosen.endpoint.empty())
    chosen.obstacle = current.none() ? "no follower has caught up with the leader"
                                     : "the member that was read is no longer a follower that has "
                                       "caught up with the leader";
  return chosen;
}

}  // namespace etcdmon::prefixes
