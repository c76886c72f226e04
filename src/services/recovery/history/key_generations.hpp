// recovery/history/key_generations.hpp: follows each key through a history, from creation to
// deletion.
#pragma once

#include <cstdint>
#include <functional>
#include <span>
#include <string_view>
#include <vector>

#include "recovery/history/key_history.hpp"

namespace etcdmon::recovery {

/// The part of a KeyEntry that is needed to write it again.
struct KeyVersion {
  std::string_view key{};
  std::string_view value{};
  std::int64_t revision = 0;  ///< 0: the value was compacted
};

/// A value that `undelete` may write. Keep it small: there is one for every deleted key.
struct Candidate : KeyVersion {
  static constexpr std::int32_t kNoDeletion = -1;

  std::int64_t began = 0;               ///< the first revision of its deletion
  std::int64_t deleted_at = 0;          ///< 0: it exists at the selected revision
  std::int32_t deletion = kNoDeletion;  ///< an index in DeletedKeys::deletions
  bool has_lease = false;
  bool is_last = true;         ///< the key was never created again
  bool was_recreated = false;  ///< it exists again, so it is compared and never written
  bool was_restored = false;   ///< it was created again with this value
};

/// A key from one creation to its deletion.
struct KeyGeneration {
  std::string_view key{};
  std::vector<snapshot::KeyEntry> versions{};  ///< oldest first; empty: they were compacted
  std::size_t outdated = 0;     ///< how many of them come before versions that a gap hides
  std::int64_t deleted_at = 0;  ///< 0: the history does not have its deletion
  std::int64_t last_seen = 0;   ///< it was deleted in the gap after this revision; 0: it was not

  bool exists() const { return deleted_at == 0 && last_seen == 0; }
  /// The first version with a deletionTimestamp; nullptr: none.
  const snapshot::KeyEntry* first_terminating() const;
  /// The revision of that version, else `deleted_at`.
  std::int64_t deletion_began() const;
  /// With the last version before `revision`; if there is none, or for 0, with the last version.
  Candidate before(std::int64_t revision) const;
  /// With the last version from before Kubernetes began to delete it, if that is known.
  Candidate last_intact() const;
};

struct KeySet {
  etcd::KeyRange range = etcd::KeyRange::all();
  std::function<bool(std::string_view key)> filter{};  ///< optional

  bool has(std::string_view key) const { return range_has(range, key) && (!filter || filter(key)); }
};

/// Calls `visit` for each key in order, with its generations up to `revision`, oldest first; 0: up
/// to the newest revision. Errors: kOutOfRange: the revision was compacted.
Result<void> trace_keys(const KeyHistory& history, const KeySet& keys, std::int64_t revision,
                        const std::function<void(std::span<const KeyGeneration>)>& visit);

}  // namespace etcdmon::recovery
