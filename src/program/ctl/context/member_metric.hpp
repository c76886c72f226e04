// ctl/context/member_metric.hpp: reads one value from the /metrics page of a member.
#pragma once

#include <optional>
#include <string>

#include "async/task.hpp"
#include "base/clock.hpp"
#include "ctl/context/command_context.hpp"
#include "etcd/cluster_state.hpp"

namespace etcdmon::ctl {

/// The value of a metric without labels; nullopt: the page cannot be read or lacks the metric.
/// `client_url`: "http://127.0.0.1:2379".
Task<std::optional<double>> read_member_metric(CommandContext& context, std::string client_url,
                                               std::string name);

/// Before 3.6 the quota is only in the metrics.
Task<> read_missing_quotas(CommandContext& context, etcd::ClusterState& state);

}  // namespace etcdmon::ctl
