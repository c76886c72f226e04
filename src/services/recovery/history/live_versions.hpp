// recovery/history/live_versions.hpp: the versions of one key that the cluster has not compacted.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "etcd/member_connections.hpp"
#include "wire/rpc.pb.h"

namespace etcdmon::recovery {

struct LiveVersions {
  std::int64_t compact_revision = 0;       ///< 0: the cluster was never compacted
  std::optional<wire::KeyValue> oldest{};  ///< the key at that revision, if it existed
  std::vector<wire::KeyValue> changes{};   ///< since then; a version of 0 is a deletion
  std::optional<Error> failure{};          ///< why later changes are missing

  /// Only other sources have the versions before this revision.
  std::int64_t first_revision() const {
    return oldest ? oldest->mod_revision() : compact_revision + 1;
  }
};

/// Needs only the permission to read that key.
/// Cost: a watch, for which a member scans all revisions since its last compaction.
/// Errors: those of Kv.
Task<Result<LiveVersions>> watch_versions(etcd::MemberConnections& cluster, std::string key);

}  // namespace etcdmon::recovery
