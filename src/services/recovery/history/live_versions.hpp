// recovery/history/live_versions.hpp: the versions of one key that the cluster has not compacted.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "recovery/history/joined_log.hpp"
#include "snapshot/key_log.hpp"

namespace etcdmon::recovery {

struct LiveVersion {
  std::string value{};
  std::int64_t revision = 0;
  std::int64_t create_revision = 0;
  std::int64_t version = 0;  ///< 0: a deletion
  std::int64_t lease = 0;

  /// Lifetime: has views of `key` and of this object.
  snapshot::KeyEntry entry_of(std::string_view key) const {
    return {key, value, revision, create_revision, version, lease, version == 0};
  }
};

struct LiveVersions {
  std::int64_t compact_revision = 0;  ///< 0: the cluster was never compacted
  /// The oldest first, beginning with the one at `compact_revision` if the key existed then.
  std::vector<LiveVersion> versions{};

  /// `log`: from read_cluster_history(). Errors: kDataLoss.
  static Result<LiveVersions> of(const JoinedLog& log, const std::string& key);

  bool existed_at_compaction() const {
    return !versions.empty() && versions.front().revision <= compact_revision;
  }
  /// Only other sources have the versions before this revision.
  std::int64_t first_revision() const {
    return existed_at_compaction() ? versions.front().revision : compact_revision + 1;
  }
};

}  // namespace etcdmon::recovery
