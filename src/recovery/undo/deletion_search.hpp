// recovery/undo/deletion_search.hpp: finds deletions, and reads as much of the history as that
// takes.
#pragma once

#include <cstdint>
#include <functional>
#include <string>

#include "recovery/history/deleted_keys.hpp"
#include "recovery/history/history_reader.hpp"

namespace etcdmon::recovery {

/// The arguments of UndeleteTarget::find().
struct NamedKeys {
  std::string word{};
  UndeleteTarget::Match match = UndeleteTarget::Match::kAny;
};

struct DeletionQuestion {
  enum class Purpose : std::uint8_t {
    kList,    ///< all deletions
    kChoose,  ///< the latest ones, among which the user chooses
    kUndo,    ///< the latest one
  };

  Purpose purpose = Purpose::kList;
  std::int64_t revision = 0;  ///< the keys that existed then, instead of deletions; 0: not asked
  std::int64_t deletion = 0;  ///< a revision of the wanted deletion; 0: any
  /// Looks up the user's arguments in a file, since the cluster may have no object of a resource
  /// left. Errors: kInvalidArgument: no other file would help.
  std::function<Task<Result<NamedKeys>>(SharedDatabase)> resolve{};
};

/// Lifetime: has views of the reader's files.
struct FoundDeletions {
  UndeleteTarget target{};
  DeletedKeys deleted{};  ///< empty for a revision
};

/// `reader`: its history has begun. Adds the change log and backups to it if the cluster has
/// compacted what the question needs, the newest first.
/// Errors: those of the reader, of `resolve` and of UndeleteTarget::find().
Task<Result<FoundDeletions>> search_deletions(HistoryReader& reader, DeletionQuestion question,
                                              Notes note);

}  // namespace etcdmon::recovery
