// repair/safety.hpp: decides whether a repair may begin or continue now. Pure.
#pragma once

#include "repair/cluster_facts.hpp"
#include "repair/plan.hpp"
#include "repair/settings.hpp"
#include "repair/wait.hpp"

namespace etcdmon::repair {

/// What speaks against a repair, in the order of waits.def.
struct Objections {
  Obstacles blockers{};
  Obstacles risks{};  ///< those that need an approval, and have none yet

  /// Sorts an obstacle in by its effect on this repair.
  void add(const Plan& plan, Obstacle obstacle);
  bool is_blocked_by(Wait reason) const;
};

/// Without pauses, configured times and disk space, which depend on the progress of the repair.
Objections find_objections(const RemediationSettings& settings, const Memory& memory,
                           const ClusterFacts& facts, const Plan& plan);

/// A learner whose file is at its quota; nullptr: none. etcd refuses to defragment a learner, and
/// the learner raises NOSPACE again at the next write, so it has to become a voter first.
const etcd::MemberState* find_full_learner(const etcd::ClusterState& state);

}  // namespace etcdmon::repair
