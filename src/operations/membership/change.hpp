// membership/change.hpp: takes the steps of a plan on a real cluster.
#pragma once

#include <chrono>
#include <functional>
#include <string>

#include "async/task.hpp"
#include "base/result.hpp"
#include "etcd/member_connections.hpp"
#include "membership/confirm_down.hpp"
#include "membership/plan.hpp"

namespace etcdmon::membership {

struct ChangeOptions {
  /// For a new member to start, and to catch up.
  std::chrono::nanoseconds patience = std::chrono::minutes(10);
  /// Called when a step begins, with the cluster before it.
  std::function<void(const Step&, const etcd::ClusterState&)> on_step{};
  /// Called every few seconds, with the reason why the step is not finished.
  std::function<void(const std::string&)> on_wait{};
  std::function<bool()> should_stop{};  ///< before the next step, and while waiting
};

/// etcd::read_cluster_state(), whose errors say what an operator can do.
Task<Result<etcd::ClusterState>> read_state(etcd::MemberConnections& connections);

/// Reads the state of the cluster before each step, so that a change may be interrupted and run
/// again. Returns when the goal is reached, which verifies the steps. Before it removes a member
/// that does not answer, it asks the other members again: see confirm_down().
///
/// Errors: kFailedPrecondition: next_step() refuses to continue; kDeadlineExceeded: a step took too
///         long, with the reason; kCancelled: should_stop(); kAborted: the plan is outdated; those
///         of etcd.
Task<Result<void>> change_members(etcd::MemberConnections& connections, Goal goal,
                                  ChangeOptions options, ConfirmDownOptions confirm);

}  // namespace etcdmon::membership
