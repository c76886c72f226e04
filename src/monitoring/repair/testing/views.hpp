// repair/testing/views.hpp: the monitor's assessment of constructed clusters.
#pragma once

#include <string>
#include <utility>

#include "etcd/cluster_state.hpp"
#include "model/cluster_view.hpp"
#include "model/testing/states.hpp"

namespace etcdmon::repair::test {

/// As if all members had just been checked. Those that are up are healthy, whatever `state` says
/// about alarms; the others are known to be down.
inline model::ClusterView view_of(const etcd::ClusterState& state, Now at) {
  model::ClusterView view{.version = 1};
  auto& judged = view.assessment;
  judged.at = at;
  judged.healthy = true;
  judged.quorum.has_quorum = true;
  judged.leader.leader = state.members.front().follows;
  for (const auto& member : state.members) {
    model::StatusSample status{.member_id = member.id,
                               .version = member.version,
                               .leader = member.follows,
                               .raft_applied_index = member.applied_index,
                               .revision = member.revision,
                               .db_size = static_cast<std::uint64_t>(member.db_size),
                               .db_size_in_use = static_cast<std::uint64_t>(member.db_size_in_use)};
    for (const auto& alarm : state.alarms)
      status.errors.push_back("memberID:" + std::to_string(alarm.member.value) + " alarm:NOSPACE ");
    model::MetricsFacts metrics;
    metrics.quota = static_cast<std::uint64_t>(member.db_size_quota);
    auto& seen = view.observation.members.emplace_back();
    seen.entry = {.id = member.id, .name = member.name, .learner = member.learner};
    seen.status = std::move(status);
    seen.metrics = std::move(metrics);
    judged.members.push_back({.id = member.id,
                              .name = member.name,
                              .reach = model::Reach::kReachable,
                              .state = model::usual_state(model::Reach::kReachable),
                              .voter = !member.learner,
                              .healthy = true});
    if (member.up) continue;
    model::set_reach(judged.members.back(), model::Reach::kUnreachable);
    judged.verdicts.push_back({.check = model::Check::kMemberUnreachable,
                               .member = member.id,
                               .summary = member.name + " is down."});
  }
  return view;
}

}  // namespace etcdmon::repair::test
