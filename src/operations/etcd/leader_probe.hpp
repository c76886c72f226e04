// etcd/leader_probe.hpp: asks whether a cluster has a leader, without causing a failed request.
#pragma once

#include "etcd/member_connections.hpp"

namespace etcdmon::etcd {

/// True only if a configured endpoint says that it has no leader, and none has one. etcd 3.4
/// and 3.5 refuse this question before they count it, so it does not change the error rate of an
/// outage.
Task<bool> lacks_leader(MemberConnections& connections);

}  // namespace etcdmon::etcd
