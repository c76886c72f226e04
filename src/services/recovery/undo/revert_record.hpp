// recovery/undo/revert_record.hpp: what a revert has written, and the plan that undoes exactly
// that. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "recovery/history/revision_times.hpp"
#include "recovery/undo/guarded_writes.hpp"
#include "recovery/undo/revert_plan.hpp"

namespace etcdmon::recovery {

/// Names the writes of one revert. A revision belongs to one transaction, so the revisions exclude
/// the writes of other clients. The checksum reveals an incomplete history, and one in which the
/// same revisions are other changes, as after a restore.
struct RevertId {
  std::vector<RevisionRange> revisions{};  ///< ascending; not empty
  std::uint32_t checksum = 0;

  std::int64_t first() const { return revisions.front().first; }
  std::int64_t last() const { return revisions.back().last; }
  bool has(std::int64_t revision) const;

  /// "r7,r9-r12@5d41402a"
  std::string to_string() const;
  static std::optional<RevertId> parse(std::string_view text);
};

/// Lifetime: has views of the history that it was made from.
struct RevertRecord {
  struct Write {
    std::optional<snapshot::KeyEntry> before{};  ///< nullopt: the key did not exist
    snapshot::KeyEntry after{};                  ///< may be a deletion
  };

  std::vector<Write> writes{};  ///< sorted by key

  /// `planned`: the cluster as the plan saw it.
  static Result<RevertRecord> of(std::span<const WrittenKeys::Confirmed> confirmed,
                                 const JoinedLog& planned);
  /// nullopt: `history` does not have exactly the writes of `id` among `keys`.
  static Result<std::optional<RevertRecord>> find(const RevertId& id, const KeyHistory& history,
                                                  const KeySet& keys);

  /// Requires at least one write.
  RevertId id() const;
  /// find() gets the same record from a file with these.
  std::vector<snapshot::KeyEntry> entries() const;
};

/// Writes back the keys that still have the revision which the revert gave them.
Result<RevertPlan> plan_undo(const RevertRecord& record, const JoinedLog& now,
                             const KubernetesRoots& roots);

}  // namespace etcdmon::recovery
