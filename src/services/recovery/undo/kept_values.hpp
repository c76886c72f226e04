// recovery/undo/kept_values.hpp: which values are saved against the next compaction, and when their
// file is removed.
#pragma once

#include "recovery/history/history_reader.hpp"
#include "recovery/undo/revert_record.hpp"

namespace etcdmon::recovery {

// These do nothing unless the reader has read the cluster. A failure is only a warning, since the
// command has the values in memory. The closing note names the file.

/// Saves the deleted values that only the cluster has, with what `undelete` needs to check them.
Task<> keep_deleted_values(HistoryReader& reader, const KeyTarget& target,
                           const DeletedKeys& deleted);
/// The same, if the deleted keys were not looked up yet.
Task<> keep_deleted_values(HistoryReader& reader, const KeyTarget& target);

/// Before a revert: saves the keys of the target, so that an interrupted run can be finished.
Task<> keep_reverted_keys(HistoryReader& reader, const KeyTarget& target, const RevertPlan& plan);
/// The same before `record` is undone.
Task<> keep_undone_record(HistoryReader& reader, const RevertRecord& record);
/// After either of them has written: saves what undoes `record`, unless the change log has it.
/// `is_complete`: the file from before the writes is no longer needed.
Task<> keep_only_record(HistoryReader& reader, const RevertRecord& record, bool is_complete);

/// After `undelete`: in the files with keys of the selection, leaves only the values that did not
/// come back, and removes a file that has none. Cost: the names of their keys.
Task<> remove_restored_values(etcd::MemberConnections& cluster, const HistoryReader& reader,
                              const Selection& selection, const UndeletePlan& plan);

/// Writes the files that the printed `kubectl patch` commands read, whatever the reader has read.
/// Errors: kUnavailable; those of make_saved_directory().
Result<void> save_patches(const RevertPlan& plan);

}  // namespace etcdmon::recovery
