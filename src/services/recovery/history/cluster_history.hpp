// recovery/history/cluster_history.hpp: reads the part of a cluster's own history that a command
// needs, and leaves nothing on the disk.
#pragma once

#include <cstdint>
#include <filesystem>
#include <functional>

#include "etcd/member_connections.hpp"
#include "recovery/history/database_file.hpp"
#include "recovery/history/key_scope.hpp"

namespace etcdmon::recovery {

struct ClusterHistoryOptions {
  enum class Extent : std::uint8_t {
    kScope,
    /// The changes before the last deletion of one key or object may be skipped: see
    /// find_recent_start(). The facts of the result say whether they were.
    kLastDeletion,
    kOneKey,  ///< only the key `scope.word`, which needs only the permission to read that key
  };

  KeyScope scope{};
  Extent extent = Extent::kScope;
  std::int64_t since = 0;             ///< the changes up to this revision may be skipped too
  std::int64_t min_revision = 0;      ///< a snapshot that ends earlier is an error
  std::filesystem::path directory{};  ///< for a snapshot; if it is not usable, the temporary one
  std::uint64_t min_free_space = 0;   ///< see SpaceRequest
  /// While a snapshot is received; with 0 and 0 afterwards. May be empty.
  std::function<void(std::uint64_t done, std::uint64_t total)> on_progress{};
  /// While revisions are searched. May be empty.
  std::function<void(std::int64_t done, std::int64_t total)> on_search{};
};

/// The result has every version of the keys in the scope that etcd has not compacted. For
/// Kubernetes objects, it also has all keys that have changed, their definitions, and one object of
/// each resource. Some other keys identify the cluster's history.
///
/// If that costs more than a snapshot, or fails, the result is a snapshot. On Linux its file is in
/// no directory, so it does not outlast the process.
///
/// Errors: see history_failure().
Task<Result<SharedDatabase>> read_cluster_history(etcd::MemberConnections& cluster,
                                                  ClusterHistoryOptions options);

/// The same keys, but only as they were at `revision`. Its cost does not grow with the history.
/// Errors: kOutOfRange: the cluster does not have that revision; those of PastKeys.
Task<Result<SharedDatabase>> read_state_of_scope(etcd::MemberConnections& cluster,
                                                 const KeyScope& scope, std::int64_t revision);

/// Adds what reading the history needs, and sets the reason kHistoryUnreadable.
Error history_failure(const Error& error);

}  // namespace etcdmon::recovery
