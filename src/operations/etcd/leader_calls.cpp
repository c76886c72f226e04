#include "etcd/leader_calls.hpp"

#include "etcd/maintenance.hpp"
#include "etcd/member_connections.hpp"
#include "etcd/membership.hpp"
#include "wire/rpc.pb.h"

namespace etcdmon::etcd {

Task<Result<void>> move_leader(MemberConnections& connections, std::string leader_url, MemberId to,
                               Deadline deadline) {
  const auto leader = connections.connect_to_member(leader_url);
  if (!leader) co_return leader.error();
  Maintenance maintenance(**leader);
  const auto reply = co_await maintenance.move_leader(to, deadline);
  if (!reply) co_return reply.error();
  co_return Result<void>{};
}

Task<Result<void>> promote_learner(MemberConnections& connections, std::string leader_url,
                                   MemberId learner, Deadline deadline) {
  const auto leader = connections.connect_to_member(leader_url);
  if (!leader) co_return leader.error();
  Membership membership(**leader);
  const auto reply = co_await membership.promote(learner, deadline);
  if (!reply) co_return reply.error();
  co_return Result<void>{};
}

}  // namespace etcdmon::etcd
