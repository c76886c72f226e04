// membership/testing/fake_cluster.hpp: a cluster in memory that does what the steps of a change
// say.
#pragma once

#include <algorithm>
#include <cstdint>
#include <string>
#include <utility>

#include "etcd/cluster_state.hpp"
#include "membership/plan.hpp"

namespace etcdmon::membership::test {

/// "http://10.1.0.2:2380": clients have the network 10.2.0.0.
inline std::string peer_url(std::uint64_t number) {
  return "http://10.1.0." + std::to_string(number) + ":2380";
}
inline std::string client_url(std::uint64_t number) {
  return "http://10.2.0." + std::to_string(number) + ":2379";
}

class FakeCluster {
 public:
  /// Voters m1, m2, …; `leader` is the number of the one that leads.
  FakeCluster(std::uint64_t members, std::uint64_t leader) {
    for (std::uint64_t number = 1; number <= members; ++number)
      state_.members.push_back({.id = MemberId{0xa0 + number},
                                .name = "m" + std::to_string(number),
                                .peer_urls = {peer_url(number)},
                                .client_urls = {client_url(number)},
                                .up = true,
                                .leader = number == leader});
  }

  const etcd::ClusterState& state() const { return state_; }
  etcd::MemberState* member(const std::string& name) {
    const auto found = std::ranges::find(state_.members, name, &etcd::MemberState::name);
    return found == state_.members.end() ? nullptr : &*found;
  }
  void set_up(const std::string& name, bool up) {
    auto* const changed = member(name);
    if (changed == nullptr) return;
    changed->up = up;
    if (up || !changed->leader) return;
    changed->leader = false;
    for (auto& other : state_.members)
      if (other.up && !other.learner) {
        other.leader = true;
        return;
      }
  }

  /// As etcd does it, with its own checks. False: etcd refuses the step.
  bool take(const Step& step, const Goal& goal) {
    const auto found = std::ranges::find(state_.members, step.member, &etcd::MemberState::id);
    const bool has_quorum = state_.voters_up() >= etcd::quorum_of(state_.voters());
    if (!has_quorum) return false;
    if (step.kind == Step::Kind::kAdd) {
      const bool has_learner = std::ranges::any_of(state_.members, &etcd::MemberState::learner);
      if (has_learner || state_.voters_up() < state_.voters()) return false;
      state_.members.push_back(
          {.id = MemberId{0xff}, .peer_urls = goal.joining->peer_urls, .learner = true});
      return true;
    }
    if (found == state_.members.end()) return false;
    const bool costs_a_voter = found->up && !found->learner;
    if (step.kind == Step::Kind::kRemove && costs_a_voter &&
        state_.voters_up() - 1 < etcd::quorum_of(state_.voters() - 1))
      return false;
    if (step.kind == Step::Kind::kRemove) {
      state_.members.erase(found);
    } else if (step.kind == Step::Kind::kMoveLeader) {
      for (auto& each : state_.members) each.leader = each.id == step.member;
    } else if (step.kind == Step::Kind::kStart) {
      found->up = true;
      found->name = goal.joining->name;
      found->client_urls = goal.joining->client_urls;
    } else {
      found->learner = false;
    }
    return true;
  }

 private:
  etcd::ClusterState state_{};
};

}  // namespace etcdmon::membership::test
