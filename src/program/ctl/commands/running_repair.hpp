// ctl/commands/running_repair.hpp: finds out whether a monitor repairs the cluster.
#pragma once

#include <string>

#include "async/task.hpp"
#include "ctl/context/command_context.hpp"
#include "etcd/cluster_state.hpp"

namespace etcdmon::ctl {

/// Why another defragmentation may be running: a repair by the monitor at ETCD_MONITOR_SERVER, if
/// that variable is set, or a member that answers no reads. Empty: nothing shows that.
Task<std::string> find_running_repair(CommandContext& context, const etcd::ClusterState& state);

/// The same in an answer of `GET /api/v1/repairs`.
std::string find_running_repair_in(const std::string& answer, const etcd::ClusterState& state);

}  // namespace etcdmon::ctl
