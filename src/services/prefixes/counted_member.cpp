#include "prefixes/counted_member.hpp"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <utility>

#include <fmt/format.h>

#include "alert/rules/rule.hpp"
#include "repair/facts.hpp"

namespace etcdmon::prefixes {

namespace {

// Entries that a follower may be behind the leader: less than a second of a busy cluster.
constexpr std::uint64_t kMaxCountedLag = 5'000;

std::string find_slowness(const model::ClusterView& view) {
  const auto& cause = view.conclusion.diagnosis;
  // Members that are far from each other are no slower for a client of one of them, and a
  // full database is no slower to read.
  if (cause.is_known() && cause.kind != model::CauseKind::kNetwork &&
      cause.kind != model::CauseKind::kQuota)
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
  // These are all faults except a full database.
  if (auto obstacles = repair::find_obstacles(view, now); !obstacles.empty())
    return std::move(obstacles.front().text);
  const auto& quorum = view.assessment.quorum;
  if (quorum.failures_tolerated < 1 && quorum.available < quorum.voters)
    return "the cluster would lose its quorum if one more member failed";
  return find_slowness(view);
}

}  // namespace

CountedMember choose_counted_member(const model::ClusterView& view, SteadyTime now,
                                    MemberId current) {
  CountedMember chosen{.obstacle = find_count_obstacle(view, now)};
  if (!chosen.obstacle.empty()) return chosen;
  const auto voters = view.assessment.quorum.voters;
  chosen.is_needed_for_writes = voters < 3;
  auto least_lag = kMaxCountedLag + 1;
  const auto& members = view.assessment.members;
  for (std::size_t i = 0; i < members.size(); ++i) {
    const auto lag = members[i].lag.value_or(0);
    const bool is_wanted = current.none() || members[i].id == current;
    const bool may_be_read = members[i].voter && (!members[i].leader || voters == 1);
    if (!is_wanted || !may_be_read || lag >= least_lag) continue;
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
