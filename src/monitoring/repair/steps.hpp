// repair/steps.hpp: reads the state of a cluster, runs one step of a repair, and verifies its
// effect.
#pragma once

#include <chrono>

#include "async/task.hpp"
#include "base/result.hpp"
#include "etcd/cluster_state.hpp"
#include "etcd/member_connections.hpp"
#include "repair/plan.hpp"

namespace etcdmon::repair {

/// The state of all members now. Errors: those of etcd; kUnavailable: a member does not answer
/// reads within `patience`.
Task<Result<etcd::ClusterState>> read_state(etcd::MemberConnections& connections,
                                            std::chrono::seconds patience);

/// Whether the login has the root role, which the steps need. Costs etcd one login. Errors: those
/// of etcd.
Task<Result<void>> check_access(etcd::MemberConnections& connections);

/// `state` is the cluster immediately before the step. Returns when the effect is verified. May
/// take as long as the defragmentation of a member.
///
/// Errors: those of etcd; kDeadlineExceeded: the effect could not be verified in time.
Task<Result<void>> run_step(etcd::MemberConnections& connections, Step step,
                            etcd::ClusterState state);

}  // namespace etcdmon::repair
