// recovery/history/deleted_keys.hpp: the deleted keys in a history, grouped into separate
// deletions.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "recovery/history/cascades.hpp"
#include "recovery/history/revision_times.hpp"

namespace etcdmon::recovery {

/// A cascade, deletes that are a few seconds apart, or deletes of the same kind and place that are
/// a few revisions apart. Keys that are never restored, such as those with a lease, do not count.
struct Deletion {
  /// How many revisions apart two deletes may be.
  static constexpr std::int64_t kMaxDistance = 10;

  std::int64_t first = 0;  ///< revision
  std::int64_t last = 0;
  std::optional<ChangeTime> time{};
  std::optional<Cascade> cascade{};
  std::size_t keys = 0;
  std::size_t missing = 0;   ///< keys that were never created again
  std::size_t restored = 0;  ///< keys that were created again with the same value
  /// A compacted revision that may have been part of it, so that keys are missing; 0: none.
  std::int64_t cut_at = 0;
  std::map<std::string, std::size_t> resources{};
  std::string_view prefix{};      ///< of all keys
  std::string_view name_space{};  ///< of all keys; empty: none

  bool is_of(std::string_view key) const { return cascade && cascade->key == key; }
};

/// Lifetime: has views of the files' bytes.
struct DeletedKeys {
  std::vector<Candidate> keys{};      ///< sorted by key, then by age
  std::vector<Deletion> deletions{};  ///< oldest first
  /// The previous values of the last few keys that were overwritten, by the revision of that.
  std::multimap<std::int64_t, KeyVersion> overwritten{};
  /// How many keys were deleted in a gap, by the revision before it.
  std::map<std::int64_t, std::size_t> vanished{};
  bool has_existing_keys = false;
  std::optional<Error> obstacle{};  ///< see Cascades

  static Result<DeletedKeys> find(const KeyHistory& history, const KeyTarget& target,
                                  const RevisionTimes& times);

  /// The deletion that wrote `revision`; else all that were in progress then.
  std::vector<const Deletion*> at(std::int64_t revision) const;
  /// Those with missing keys, oldest first. What was deleted from a namespace or definition before
  /// the `parent` itself does not compete with it.
  std::vector<const Deletion*> choices(std::string_view parent) const;
  /// The others with missing keys that may have begun within a minute of `deletion`.
  std::vector<const Deletion*> around(const Deletion& deletion) const;
  /// nullptr: `parent` was not deleted.
  const Deletion* last_of(std::string_view parent) const;
  /// nullptr: the key is not part of any deletion.
  const Deletion* of(const Candidate& key) const;
};

}  // namespace etcdmon::recovery
