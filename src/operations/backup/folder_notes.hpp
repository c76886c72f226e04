// backup/folder_notes.hpp: what the folder of a cluster records about itself, in `meta/`.
#pragma once

#include <set>
#include <string>

#include "backup/archive.hpp"
#include "backup/recorded_retention.hpp"

namespace etcdmon::backup {

/// Gives the archive's job the recorded values for the limits that it does not state, and returns
/// those values. Errors: the retention is unknown, so nothing may expire.
Result<RetentionValues> use_recorded_retention(Archive& archive);
/// The same for a job that deletes files. It also records the limits that the job states.
Result<RetentionValues> settle_retention(Archive& archive);

/// For a backup that retention has not deleted, so that the monitor does not report it as missing.
/// A failure is ignored.
void note_deleted_backup(Archive& archive, const std::string& name);
/// The last hundred of those.
std::set<std::string> read_deleted_backups(Archive& archive);

}  // namespace etcdmon::backup
