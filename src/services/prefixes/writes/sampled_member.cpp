#include "prefixes/writes/sampled_member.hpp"

#include "model/member_position.hpp"

namespace etcdmon::prefixes {

SampledMember choose_sampled_member(const model::ClusterView& view, MemberId current) {
  if (!view.assessment.leader.leader) return {.obstacle = "the cluster has no leader"};
  SampledMember chosen{.obstacle = "no member that has caught up is responding"};
  int best = 0;
  for (std::size_t i = 0; i < view.assessment.members.size(); ++i) {
    const auto& member = view.assessment.members[i];
    const auto& facts = view.observation.members[i];
    if (member.state.responds() && facts.metrics && facts.metrics->defrag_inflight == true)
      return {.obstacle = "a member is being defragmented"};
    if (best == 0 && model::refuses_status(facts))
      chosen.obstacle =
          "etcd refuses the call Status; `etcd-monitor check permissions` shows how to allow it";
    const bool has_caught_up = member.leader || member.lag.value_or(0) <= model::kCaughtUp;
    if (!member.voter || !member.state.has_status() || !facts.status || !has_caught_up ||
        facts.status->leader.none())
      continue;
    const int rank = member.leader ? 1 : member.id == current ? 3 : 2;
    if (rank <= best) continue;
    best = rank;
    chosen = {.facts = &facts};
  }
  return chosen;
}

}  // namespace etcdmon::prefixes
