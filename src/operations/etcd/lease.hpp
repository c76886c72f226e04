// etcd/lease.hpp: grants, revokes, lists and renews leases.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <string>

#include "async/event.hpp"
#include "async/task.hpp"
#include "async/task_scope.hpp"
#include "base/clock.hpp"
#include "base/result.hpp"
#include "rpc/connection.hpp"

namespace etcdmon::wire {
class HeaderResponse;
class LeaseGrantResponse;
class LeaseKeepAliveResponse;
class LeaseLeasesResponse;
class LeaseTimeToLiveResponse;
}  // namespace etcdmon::wire

namespace etcdmon::etcd {

class ClusterConnection;

using LeaseId = std::int64_t;

struct GrantOptions {
  std::chrono::seconds ttl{};
  LeaseId id = 0;  ///< 0: the server chooses
};

/// Threads:  the loop only.
/// Lifetime: the connection must outlive it.
/// Errors:   as ClusterConnection::call; kNotFound: "etcdserver: requested lease not found".
class Leases {
 public:
  explicit Leases(ClusterConnection& connection) : connection_(&connection) {}

  Task<Result<wire::LeaseGrantResponse>> grant(GrantOptions options, Deadline deadline);
  Task<Result<wire::HeaderResponse>> revoke(LeaseId id, Deadline deadline);
  /// If the lease does not exist, the ttl is -1.
  Task<Result<wire::LeaseTimeToLiveResponse>> time_to_live(LeaseId id, bool keys,
                                                           Deadline deadline);
  Task<Result<wire::LeaseLeasesResponse>> list(Deadline deadline);
  /// If the lease does not exist, the ttl is 0.
  Task<Result<wire::LeaseKeepAliveResponse>> keep_alive_once(LeaseId id, Deadline deadline);

 private:
  ClusterConnection* connection_;
};

/// Renews any number of leases on one stream, each after a third of its time to live. Reconnects to
/// another endpoint when the stream breaks.
///
/// Threads:  the loop only.
/// Lifetime: the connection must outlive it; close() must have completed before destruction.
class LeaseKeepAlive {
 public:
  LeaseKeepAlive(Executor executor, ClusterConnection& connection);
  ~LeaseKeepAlive();
  LeaseKeepAlive(const LeaseKeepAlive&) = delete;
  LeaseKeepAlive& operator=(const LeaseKeepAlive&) = delete;

  /// Renews the lease now and then regularly until it ends. `ttl`: as it was granted.
  void keep(LeaseId id, std::chrono::seconds ttl);
  std::size_t size() const { return leases_.size(); }

  /// The next response for any of the leases. A ttl of 0 means that the lease has ended and is no
  /// longer renewed. A lease that could not be renewed during its time to live counts as ended.
  /// Errors: those that end the stream permanently, such as a missing permission.
  Task<Result<wire::LeaseKeepAliveResponse>> next();
  Task<> close();

 private:
  struct KeptLease {
    std::chrono::seconds ttl{};
    SteadyTime renew_at;
    SteadyTime expires_at;
    bool awaits_response = false;
  };

  Task<> run();
  Task<Error> send_renewals(std::shared_ptr<rpc::MessageStream> stream);
  Task<> receive_responses(std::shared_ptr<rpc::MessageStream> stream,
                           std::shared_ptr<Error> broken);
  void remove_expired(SteadyTime now);
  void on_response(const std::string& message);
  SteadyTime next_due() const;

  ClusterConnection* connection_;
  async::TaskScope scope_;
  std::map<LeaseId, KeptLease> leases_;
  std::deque<std::string> responses_;  ///< serialized
  std::unique_ptr<Error> failed_;
  async::Event work_available_;  ///< for send_renewals()
  async::Event response_available_;
  bool running_ = false;
};

}  // namespace etcdmon::etcd
