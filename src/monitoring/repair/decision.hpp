// repair/decision.hpp: decides which repair a cluster needs, and which step may begin now. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/clock.hpp"
#include "base/result.hpp"
#include "repair/cluster_facts.hpp"
#include "repair/plan.hpp"
#include "repair/safety.hpp"
#include "repair/settings.hpp"
#include "repair/wait.hpp"

namespace etcdmon::repair {

struct Decision {
  enum class What : std::uint8_t {
    kWait,     ///< nothing is to be done, or nothing may be done now
    kPropose,  ///< `plan` is needed; if it has an id, it is the current one in another state
    kStep,     ///< `step` of the current plan may begin
    kOutcome,  ///< `plan` is the current one with the outcome of its interrupted step
    kEnd,      ///< the current plan has ended with the state `end`
  };

  What what = What::kWait;
  std::string why{};  ///< kWait: empty if no repair is needed; kEnd: the result
  Plan plan{};
  Step step{};
  Plan::State end = Plan::State::kDone;
  std::optional<Wait> reason{};  ///< kWait: nullopt if no repair is both needed and enabled
};

/// To be called while no step runs: a step without an end was interrupted by a restart. Whether
/// etcd has done it shows in `facts`; if not, it is repeated.
///
/// waits.def lists what keeps a step from beginning. Without an approval, a member is defragmented
/// only if the others have a quorum.
Decision decide(const RemediationSettings& settings, const Memory& memory,
                const ClusterFacts& facts, WallTime now);

/// find_objections(), with disk space and, unless the repair has begun, pauses and configured
/// times.
Objections find_objections_now(const RemediationSettings& settings, const Memory& memory,
                               const ClusterFacts& facts, const Plan& plan, WallTime now);

/// Why a member that the plan still has to defragment has no room for it. nullopt: all have room.
std::optional<Obstacle> find_member_without_room(const RemediationSettings& settings,
                                                 const Plan& plan, const ClusterFacts& facts);

/// The wait for an approval, which names these risks.
Obstacle approval_of(const Obstacles& risks);

/// Whether the settings still allow a repair that has begun.
bool is_allowed(const RemediationSettings& settings, const Plan& plan);

/// The steps that are left, if nothing else changes the cluster.
std::vector<Step> remaining_steps(const RemediationSettings& settings, Plan plan,
                                  ClusterFacts facts);

/// Moves the leader off a member, by its name or id, because an operator is about to restart it.
/// The cool-down and `max_per_day` do not apply. Errors: kInvalidArgument: there is no such member.
Result<Plan> plan_requested_move(const etcd::ClusterState& state, std::string_view name,
                                 std::string by, WallTime now);

}  // namespace etcdmon::repair
