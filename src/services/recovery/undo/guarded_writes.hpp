// recovery/undo/guarded_writes.hpp: writes keys in order, each only if it is still as the plan saw
// it.
#pragma once

#include <cstdint>
#include <functional>
#include <span>
#include <string_view>
#include <vector>

#include "etcd/member_connections.hpp"
#include "recovery/undo/undelete_plan.hpp"

namespace etcdmon::recovery {

/// What has happened so far; also valid after an error.
struct WrittenKeys {
  struct Confirmed {
    const PlannedWrite* write = nullptr;
    std::int64_t revision = 0;  ///< of its transaction
  };

  std::vector<std::string_view> written{};
  /// Those of them that etcd has confirmed, oldest first. The others were found with the planned
  /// value: a response was lost, or another client has written the same.
  std::vector<Confirmed> confirmed{};
  std::vector<KeyVersion> changed{};              ///< by another client in the meantime
  std::vector<std::string_view> too_large{};      ///< for one request to this cluster
  std::vector<std::string_view> deleted_again{};  ///< right after they were written
  /// Objects that a controller has deleted again, and replaced with one of its own.
  std::vector<std::string_view> superseded{};
  std::int64_t revision = 0;  ///< of the cluster after the last transaction
};

inline constexpr const char* kExceedsRequestLimit =
    "The value exceeds the --max-request-bytes limit of etcd or of this command";

/// May be empty. Its last call has `done` equal to `total`, also after an error.
using WriteProgress = std::function<void(std::int64_t done, std::int64_t total)>;

/// Uses as few transactions as the cluster's limits allow. Each one can be repeated safely.
/// Errors: those of Kv. Cancel: the current transaction may or may not be applied.
Task<Result<void>> write_guarded(etcd::MemberConnections& context,
                                 std::span<const PlannedWrite> writes,
                                 const WriteProgress& progress, WrittenKeys& result);

/// The same with the plan's pauses, and its check that Kubernetes has kept the objects.
Task<Result<void>> write_missing_keys(etcd::MemberConnections& context, const UndeletePlan& plan,
                                      const KubernetesRoots& roots, const WriteProgress& progress,
                                      WrittenKeys& result);

}  // namespace etcdmon::recovery
