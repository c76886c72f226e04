// etcd/leader_probe.hpp: asks whether a cluster has a leader, without causing a failed request.
#pragma once

#include "etcd/member_connections.hpp"

namespace etcdmon::etcd {

/// True only if a configured endpoint says that it has no leader, and none has one. etcd 3.5
/// refuses this question before it counts it, so the error rate of an outage does not change.
Task<bool> lacks_leader(MemberConnections& connections);

}  // namespace etcdmon::etcd
