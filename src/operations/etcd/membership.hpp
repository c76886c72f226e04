// etcd/membership.hpp: lists, adds, removes, updates and promotes members.
#pragma once

#include <string>
#include <vector>

#include "async/task.hpp"
#include "base/clock.hpp"
#include "base/ids.hpp"
#include "etcd/client.hpp"

namespace etcdmon::wire {
class MemberAddResponse;
class MemberListResponse;
}  // namespace etcdmon::wire

namespace etcdmon::etcd {

class ClusterConnection;

struct MemberAddOptions {
  std::vector<std::string> peer_urls{};
  bool learner = false;  ///< replicates the log but does not vote
};
struct MemberUpdateOptions {
  MemberId id{};
  std::vector<std::string> peer_urls{};
};

/// Threads:  the loop only.
/// Lifetime: the connection must outlive it.
/// Errors:   as ClusterConnection::call.
class Membership {
 public:
  explicit Membership(ClusterConnection& connection) : connection_(&connection) {}

  /// kLinearizable reads through the quorum (3.5+; a 3.4 member always returns its local view).
  Task<Result<wire::MemberListResponse>> list(Consistency consistency, Deadline deadline);
  Task<Result<wire::MemberAddResponse>> add(MemberAddOptions options, Deadline deadline);
  Task<Result<wire::MemberListResponse>> remove(MemberId id, Deadline deadline);
  Task<Result<wire::MemberListResponse>> update(MemberUpdateOptions options, Deadline deadline);
  /// Turns a learner into a voter. Fails until the learner has caught up with the leader.
  Task<Result<wire::MemberListResponse>> promote(MemberId id, Deadline deadline);

 private:
  ClusterConnection* connection_;
};

}  // namespace etcdmon::etcd
