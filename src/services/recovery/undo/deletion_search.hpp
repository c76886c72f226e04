// recovery/undo/deletion_search.hpp: finds deletions, and reads as much of the history as that
// takes.
#pragma once

#include <functional>
#include <optional>

#include "recovery/history/deleted_keys.hpp"
#include "recovery/history/history_reader.hpp"

namespace etcdmon::recovery {

/// Looks up the user's arguments, again whenever the history has grown.
/// Errors: kInvalidArgument: no other file would help.
using ResolveTarget = std::function<Task<Result<KeyTarget>>(const KeyHistory& history)>;

struct FoundDeletions {
  SharedHistory searched{};  ///< `deleted` has views of its files
  KeyTarget target{};
  DeletedKeys deleted{};  ///< empty for a revision
  /// A list has stopped at the backup of this time, although the change log goes further back.
  std::optional<WallTime> searched_since{};
};

/// Errors: those of the reader and of `resolve`.
Task<Result<FoundDeletions>> search_deletions(HistoryReader& reader, DeletionNeed question,
                                              ResolveTarget resolve);

}  // namespace etcdmon::recovery
