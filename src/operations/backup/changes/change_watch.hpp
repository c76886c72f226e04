// backup/changes/change_watch.hpp: watches all keys at one member for a Recorder, and continues at
// another member if that one fails.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "async/event.hpp"
#include "backup/changes/recorder.hpp"
#include "etcd/cluster_connection.hpp"
#include "etcd/cluster_state.hpp"
#include "model/known_cluster.hpp"
#include "net/resolver.hpp"

namespace etcdmon::backup {

/// A voter that has a leader: preferably one that is up to date, is not `failed`, and is a
/// follower. Under a CORRUPT alarm, it must be one of `majority`. Null: there is none.
const etcd::MemberState* member_to_watch(const etcd::ClusterState& cluster, MemberId failed,
                                         std::span<const MemberId> majority = {});

/// etcd finishes its work for a watch even if that was closed. So a watch that times out is never
/// repeated: the chain ends instead.
///
/// Cost to etcd: one watcher; one read of a single key for each segment and for each response that
/// is behind; one Status for each segment and for each 4 MiB of changes; one LeaseTimeToLive for
/// each new lease. An idle cluster gets no requests. Under a CORRUPT alarm, a new watch needs one
/// HashKV from each voter, which is not repeated for ten minutes.
///
/// Threads:  the loop only.
/// Lifetime: until the process ends, as Capture.
class ChangeWatch {
 public:
  /// Called for each attempt to connect, since certificates and DNS records may change.
  using FindCluster = std::function<Task<Result<etcd::ClusterConnectionOptions>>(net::Resolver&)>;
  struct Parts {
    Executor executor;
    FindCluster find_cluster;
    model::KnownCluster known;  ///< its members are tried if the configured endpoints fail
    Recorder& recorder;
    Spool& spool;
    /// The member, the chain or the state of the recorder has changed, or a segment was closed.
    std::function<void()> on_change;
  };
  struct Outage {
    SteadyTime since{};
    std::string why{};
    bool is_refused = false;  ///< etcd does not accept the login, or the user lacks the root role
  };

  explicit ChangeWatch(Parts parts) : parts_(std::move(parts)), resolver_(parts_.executor) {}

  /// Never ends.
  Task<> run();
  /// Waits until everything that was written before the call has arrived, if that is possible.
  Task<> settle(Deadline deadline);

  /// Of the cluster that has answered last; none(): unknown.
  ClusterId cluster_id() const { return parts_.known.id; }
  /// Empty: no watch is open.
  const std::string& member() const { return member_; }
  /// nullopt: the last attempt to watch succeeded.
  const std::optional<Outage>& outage() const { return outage_; }

 private:
  /// One watch at one member.
  struct Session;
  /// The last comparison of the members' hashes.
  struct Comparison {
    SteadyTime at{};
    std::vector<MemberId> asked{};
    std::vector<MemberId> majority{};
  };

  Task<Result<etcd::ClusterState>> read_cluster();
  Task<Result<etcd::ClusterState>> read_cluster_at(std::vector<net::Endpoint> endpoints);
  Task<> compare_members(const etcd::ClusterState& cluster);
  Task<Error> watch_once();
  Task<Result<std::int64_t>> find_start(Session& session);
  Task<> receive(Session& session, std::int64_t start);
  Task<Result<void>> record(Session& session, ChangeBatch batch);
  Task<> measure(Session& session, Deadline deadline);
  /// Decides whether the changes that the watch has failed to deliver are requested again.
  void note_end(const Session& session);
  Task<> read_leases(Session& session);
  Task<> supervise(Session& session);

  Parts parts_;
  net::Resolver resolver_;
  etcd::ClusterConnectionOptions options_;
  std::shared_ptr<Session> session_;  ///< null: no watch is open
  std::string member_;
  MemberId failed_;
  Comparison compared_;
  std::optional<Outage> outage_;
};

}  // namespace etcdmon::backup
