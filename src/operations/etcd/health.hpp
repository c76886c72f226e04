// etcd/health.hpp: the health check of `etcdctl endpoint health`.
#pragma once

#include <chrono>
#include <string>

#include "async/task.hpp"
#include "base/clock.hpp"

namespace etcdmon::etcd {

class ClusterConnection;

struct EndpointHealth {
  bool healthy = false;
  std::chrono::nanoseconds took{};  ///< duration of the read
  std::string reason{};             ///< why it is unhealthy
};

/// A member is healthy if it can read through the quorum and the cluster has no alarm; one that
/// does not respond is unhealthy. `connection` must have only this member's endpoint. Call it
/// rarely: the alarm list is a raft proposal.
Task<EndpointHealth> endpoint_health(ClusterConnection& connection, Deadline deadline);

}  // namespace etcdmon::etcd
