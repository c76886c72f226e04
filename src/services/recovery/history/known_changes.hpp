// recovery/history/known_changes.hpp: tells whether the change log belongs to the present history
// of a cluster. Its ID does not: the ID stays the same after a restore.
#pragma once

#include <cstdint>
#include <span>
#include <utility>
#include <vector>

#include "base/result.hpp"
#include "snapshot/key_log.hpp"

namespace etcdmon::recovery {

/// Hashes of what the cluster has. Without any, nothing contradicts them.
class KnownChanges {
 public:
  KnownChanges() = default;
  /// From a snapshot of the cluster.
  static Result<KnownChanges> of(const snapshot::KeyLog& log);
  /// From some keys that exist at `revision`. Their values are ignored.
  static KnownChanges of(std::span<const snapshot::KeyEntry> keys, std::int64_t revision);

  /// `changes`: all of one revision.
  bool contradict(std::span<const snapshot::KeyEntry> changes) const;

 private:
  using Hashed = std::pair<std::int64_t, std::size_t>;  ///< with its revision

  std::size_t hash_of(const snapshot::KeyEntry& entry) const;

  std::vector<Hashed> changes_;  ///< sorted
  /// The hashes of keys that did not change from their revision up to `unchanged_until_`; sorted.
  std::vector<std::pair<std::size_t, std::int64_t>> unchanged_;
  std::int64_t unchanged_until_ = 0;
  bool has_values_ = false;
};

}  // namespace etcdmon::recovery
