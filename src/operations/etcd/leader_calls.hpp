// etcd/leader_calls.hpp: changes that have to be sent to the leader.
#pragma once

#include <string>

#include "async/task.hpp"
#include "base/clock.hpp"
#include "base/ids.hpp"
#include "base/result.hpp"

namespace etcdmon::etcd {

class MemberConnections;

/// Asks the leader at `leader_url` to hand over to the voter `to`. The other members may need some
/// seconds to follow. Errors: as Maintenance::move_leader.
Task<Result<void>> move_leader(MemberConnections& connections, std::string leader_url, MemberId to,
                               Deadline deadline);

/// Makes a learner a voter. A follower would forward the request to the leader without the login,
/// which then refuses it. Errors: as Membership::promote.
Task<Result<void>> promote_learner(MemberConnections& connections, std::string leader_url,
                                   MemberId learner, Deadline deadline);

}  // namespace etcdmon::etcd
