// recovery/undo/deletion_search.hpp: finds deletions, and reads as much of the history as that
// takes.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>

#include "recovery/history/deleted_keys.hpp"
#include "recovery/history/history_reader.hpp"

namespace etcdmon::recovery {

struct DeletionQuestion {
  enum class Purpose : std::uint8_t {
    kList,    ///< all deletions
    kRecent,  ///< those of the last hour at least, and further back until there are any
    kChoose,  ///< the latest ones, among which the user chooses
    kUndo,    ///< the latest one
  };

  Purpose purpose = Purpose::kList;
  std::int64_t revision = 0;  ///< the keys that existed then, instead of deletions; 0: not asked
  std::int64_t deletion = 0;  ///< a revision of the wanted deletion; 0: any
  std::optional<backup::PointInTime> since{};  ///< for kList: older ones are not needed
  /// Looks up the user's arguments, again whenever the history has grown.
  /// Errors: kInvalidArgument: no other file would help.
  std::function<Task<Result<KeyTarget>>()> resolve{};
};

/// Lifetime: has views of the reader's files.
struct FoundDeletions {
  KeyTarget target{};
  DeletedKeys deleted{};  ///< empty for a revision
  /// A list has stopped at the backup of this time, although the change log goes further back.
  std::optional<WallTime> searched_since{};
};

/// `reader`: its history has begun. Adds the change log and backups to it if the cluster has
/// compacted what the question needs, the newest first.
/// Errors: those of the reader and of `resolve`.
Task<Result<FoundDeletions>> search_deletions(HistoryReader& reader, DeletionQuestion question,
                                              Notes note);

}  // namespace etcdmon::recovery
