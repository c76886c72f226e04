// recovery/history/change_filter.hpp: which changes of the change log a question needs. Pure.
#pragma once

#include <cstdint>
#include <string>
#include <unordered_map>
#include <utility>

#include "snapshot/key_log.hpp"

namespace etcdmon::recovery {

enum class NeededChanges : std::uint8_t {
  kLast,       ///< the last one of each key, for the state at one revision
  kDeletions,  ///< those with which deletions are found and undone
  kAll,
};

/// Most changes of a week are heartbeats, which no deletion needs. Sees the newest change first.
/// Its memory depends on the number of keys that exist at one time, not on the number of changes.
class ChangeFilter {
 public:
  ChangeFilter(NeededChanges needed, etcd::KeyRange range)
      : needed_(needed), range_(std::move(range)) {}

  /// For a key that was deleted after the changes that keeps() will see.
  void add_later_deletion(std::string_view key);
  bool keeps(const snapshot::KeyEntry& entry);

 private:
  /// What is known about a key from its creation to its deletion.
  struct Generation {
    bool is_deleted = false;
    int newer_changes = 0;
  };

  NeededChanges needed_;
  etcd::KeyRange range_;
  std::unordered_map<std::string, Generation> generations_;
};

}  // namespace etcdmon::recovery
