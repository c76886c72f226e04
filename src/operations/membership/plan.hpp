// membership/plan.hpp: plans the steps that add, remove or replace a member. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "base/result.hpp"
#include "etcd/cluster_state.hpp"

namespace etcdmon::membership {

struct NewMember {
  std::string name{};
  std::vector<std::string> peer_urls{};    ///< identify it, also before it has started
  std::vector<std::string> client_urls{};  ///< empty: derived from those of the other members

  bool operator==(const NewMember&) const = default;
};

/// What the operator wants.
struct ChangeRequest {
  enum class Kind : std::uint8_t { kAdd, kRemove, kReplace };
  Kind kind = Kind::kAdd;
  std::string member{};  ///< kAdd: the new name; otherwise the name or id of an existing member
  NewMember joining{};   ///< kReplace: empty fields are those of the old member, if it is down
};

/// The state that the steps lead to.
struct Goal {
  MemberId leaving{};                  ///< is not in the cluster; none(): none
  bool leaving_is_down = false;        ///< it was when the plan was made, so it is removed first
  std::optional<NewMember> joining{};  ///< is a voter that answers
  /// All other voters when the plan was made, sorted. nullopt: any.
  std::optional<std::vector<MemberId>> staying{};
};

struct Step {
  enum class Kind : std::uint8_t { kMoveLeader, kRemove, kAdd, kStart, kPromote };
  Kind kind = Kind::kAdd;
  MemberId member{};   ///< none() in a plan: a member that is not added yet
  std::string text{};  ///< "Remove m2 (8e9e05c52164694d)."

  bool operator==(const Step&) const = default;
};
std::string_view name_of(Step::Kind kind);  ///< "move_leader"

struct PlannedStep {
  Step step{};
  std::string quorum{};  ///< after the step: "2 of 2 voters up, quorum is 2: no room for a failure"
};

struct Plan {
  std::vector<PlannedStep> steps{};  ///< empty: the goal is reached
  std::string refusal{};             ///< why the plan must not begin, and what helps; may be empty
  ErrorReason refusal_reason = ErrorReason::kNone;
  /// The cluster when the new member starts, for join_settings(); nullopt: no member starts.
  std::optional<etcd::ClusterState> at_start{};
};

/// Also finds out what an interrupted change has already done.
/// Errors: kInvalidArgument: no such member, or an address or a name is missing or taken.
Result<Goal> find_goal(const ChangeRequest& request, const etcd::ClusterState& state);

/// The next step from `state`; nullopt: the goal is reached.
/// Errors: kFailedPrecondition: the step would endanger the quorum, with what helps; kAborted:
///         another client has added or removed a voter since the plan was made.
Result<std::optional<Step>> next_step(const Goal& goal, const etcd::ClusterState& state);

/// All steps, if each succeeds.
Plan make_plan(const Goal& goal, const etcd::ClusterState& state);

/// The voters that neither leave nor join, sorted.
std::vector<MemberId> staying_voters(const Goal& goal, const etcd::ClusterState& state);

/// Whether a plan that an operator has confirmed is still true of `state`. The leader may differ,
/// and its first steps may be done.
/// Errors: kAborted, with what has changed.
Result<void> check_plan(const Plan& confirmed, const Goal& goal, const etcd::ClusterState& state);

}  // namespace etcdmon::membership
