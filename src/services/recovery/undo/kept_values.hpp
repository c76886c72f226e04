// recovery/undo/kept_values.hpp: which values are saved against the next compaction, and when their
// file is removed.
#pragma once

#include "recovery/history/history_reader.hpp"
#include "recovery/undo/revert_plan.hpp"

namespace etcdmon::recovery {

// These do nothing unless the reader has read the cluster. A failure is only a warning, since the
// command has the values in memory. The closing note names the file.

/// Saves the deleted values that only the cluster has, with what `undelete` needs to check them.
Task<> keep_deleted_values(HistoryReader& reader, const KeyTarget& target,
                           const DeletedKeys& deleted);
/// The same, if the deleted keys were not looked up yet.
Task<> keep_deleted_values(HistoryReader& reader, const KeyTarget& target);

/// Saves the keys of the target, so that a revert can be finished and undone.
Task<> keep_reverted_keys(HistoryReader& reader, const KeyTarget& target, const RevertPlan& plan);

/// After `undelete`: removes the files with keys of the selection if the cluster has all their keys
/// again. Cost: the names of those keys.
Task<> remove_restored_values(etcd::MemberConnections& cluster, const HistoryReader& reader,
                              const Selection& selection, const UndeletePlan& plan);

}  // namespace etcdmon::recovery
