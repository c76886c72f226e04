// recovery/undo/selection.hpp: the keys that `undelete` may bring back.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "base/result.hpp"
#include "recovery/history/deleted_keys.hpp"

namespace etcdmon::recovery {

/// Lifetime: has views of the files' bytes.
struct Selection {
  std::vector<Candidate> keys{};     ///< sorted
  std::int64_t revision = 0;         ///< at which they existed; 0: each one's last version
  std::string namespace_key{};       ///< if the target is a namespace
  bool includes_dependents = false;  ///< the target is a namespace or definition
  std::int64_t cut_at = 0;           ///< see Deletion
  KubernetesRoots roots{};
  std::vector<std::string> notes{};
};

/// The keys that existed at `revision`; 0: the newest one. Errors: kOutOfRange: it was compacted.
Result<Selection> select_existing(const KeyHistory& history, const KeyTarget& target,
                                  std::int64_t revision);

/// The keys that `earlier` had at its end, and of which `present` has no trace. Keys with a lease
/// are left out, since `undelete` does not write them. Sorted.
Result<std::vector<std::string>> find_removed_keys(const KeyHistory& earlier,
                                                   const KeyHistory& present,
                                                   const KeyTarget& target);

struct ChosenDeletions {
  std::vector<const Deletion*> deletions{};  ///< oldest first
  /// Other keys that were deleted since this revision are compared or reported, but not written.
  /// nullopt: only those that were deleted along with the chosen ones are reported.
  std::optional<std::int64_t> reports_since{};
};

/// If the user does not choose: the deletion of the target's parent, else all deletions in the
/// newest file that has any, or the last one in the change log; and older ones that an interrupted
/// run has begun to undo.
ChosenDeletions default_deletions(const KeyHistory& history, const KeyTarget& target,
                                  const DeletedKeys& deleted);

/// Takes the keys out of `deleted`.
Selection select_deleted(const KeyTarget& target, DeletedKeys& deleted,
                         const ChosenDeletions& chosen);

/// If no deletion is known, but keys are missing after a gap: the last revision before the newest
/// such gap. Otherwise 0.
std::int64_t last_seen_revision(const KeyTarget& target, const DeletedKeys& deleted);

/// How to get the keys that were deleted in a gap after `revision`.
std::vector<std::string> notes_on_gaps(const DeletedKeys& deleted, std::int64_t revision);

/// The last generation of each key in `range` up to `revision`, sorted; 0: the newest revision.
Result<std::vector<Candidate>> candidates_in(const KeyHistory& history, const etcd::KeyRange& range,
                                             std::int64_t revision);

}  // namespace etcdmon::recovery
