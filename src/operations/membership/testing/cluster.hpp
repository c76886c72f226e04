// membership/testing/cluster.hpp: the view of a healthy cluster, for unit tests.
#pragma once

#include <cstddef>
#include <string>

#include "model/cluster_view.hpp"
#include "model/testing/states.hpp"

namespace etcdmon::membership::test {

/// m1 leads; all members are up and reach each other.
inline model::ClusterView cluster_of(std::size_t size) {
  model::ClusterView view;
  view.cluster = "shop";
  auto& judged = view.assessment;
  for (std::size_t i = 0; i < size; ++i) {
    const MemberId id{0xa1 + i};
    const auto name = "m" + std::to_string(i + 1);
    view.observation.membership.members.push_back(
        {.id = id, .name = name, .peer_urls = {}, .client_urls = {}});
    model::MemberAssessment member;
    member.id = id;
    member.name = name;
    model::set_reach(member, model::Reach::kReachable);
    judged.members.push_back(member);
    judged.peers.members.push_back(id);
    judged.peers.names.push_back(name);
  }
  judged.peers.cells.assign(size * size, model::LinkState::kUp);
  judged.quorum.has_quorum = true;
  judged.leader.leader = MemberId{0xa1};
  return view;
}

}  // namespace etcdmon::membership::test
