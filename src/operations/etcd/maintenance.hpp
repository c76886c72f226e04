// etcd/maintenance.hpp: status, alarms, defragmentation, hashes, leadership and downgrades.
#pragma once

#include <cstdint>
#include <string>

#include "async/task.hpp"
#include "base/clock.hpp"
#include "base/ids.hpp"
#include "base/result.hpp"
#include "model/observation.hpp"

namespace etcdmon::wire {
class AlarmResponse;
class DowngradeResponse;
class HashKVResponse;
class HeaderResponse;
class StatusResponse;
}  // namespace etcdmon::wire

namespace etcdmon::etcd {

class ClusterConnection;

struct DowngradeOptions {
  enum class Action : std::uint8_t { kValidate, kEnable, kCancel };
  Action action = Action::kValidate;
  std::string version{};  ///< "3.5"; empty for kCancel
};

/// Most of these calls concern the member that receives them: use a connection with one endpoint.
///
/// Threads:  the loop only.
/// Lifetime: the connection must outlive it.
/// Errors:   as ClusterConnection::call.
class Maintenance {
 public:
  explicit Maintenance(ClusterConnection& connection) : connection_(&connection) {}

  Task<Result<wire::StatusResponse>> status(Deadline deadline);
  /// A raft proposal, although it only reads: call it rarely.
  Task<Result<wire::AlarmResponse>> alarms(Deadline deadline);
  /// A NOSPACE or CORRUPT alarm stops all writes of the cluster.
  Task<Result<wire::AlarmResponse>> raise(model::AlarmEntry alarm, Deadline deadline);
  Task<Result<wire::AlarmResponse>> disarm(model::AlarmEntry alarm, Deadline deadline);
  /// Blocks the member, possibly for minutes. Never repeated.
  Task<Result<wire::HeaderResponse>> defragment(Deadline deadline);
  /// Expensive: scans all keys while it holds the backend's read lock. 0: the latest revision.
  Task<Result<wire::HashKVResponse>> hash_kv(std::int64_t revision, Deadline deadline);
  /// Only the leader accepts this call.
  Task<Result<wire::HeaderResponse>> move_leader(MemberId to, Deadline deadline);
  Task<Result<wire::DowngradeResponse>> downgrade(DowngradeOptions options, Deadline deadline);

 private:
  ClusterConnection* connection_;
};

}  // namespace etcdmon::etcd
