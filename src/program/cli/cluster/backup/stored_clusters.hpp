// cli/cluster/backup/stored_clusters.hpp: finds the cluster of a command in the backup location.
// After a disaster, the location may be all that the user knows.
#pragma once

#include <span>
#include <string>
#include <vector>

#include "app/load_settings.hpp"
#include "backup/archive.hpp"

namespace etcdmon::cli {

/// Backups are configured, but neither a file nor a flag says whose they are.
bool lacks_cluster_name(const app::Loaded& loaded);

/// The clusters that have backups in the location. Empty also if this user may list only the folder
/// of one cluster. Errors: those of Archive::list_clusters().
Result<std::vector<std::string>> list_stored_clusters(const app::Settings& settings);

/// For a command that lacks a name, and needs one cluster: the default name if that has backups or
/// no cluster has, else the only one of `stored`, which it announces on standard error.
/// Errors: kInvalidArgument: there are several, and `flag` selects one.
Result<std::string> choose_stored_cluster(const std::vector<std::string>& stored,
                                          std::string_view flag);

/// If the job's cluster has no backup, says on standard error which clusters have some.
void name_stored_clusters(backup::Job& job);

/// Warns about the backups that the cluster with `own` backups has left under a former name, and
/// says how to take them over. `as_one_line`: for the monitor, which logs each line by itself.
void warn_about_former_names(const backup::Archive& archive,
                             std::span<const backup::BackupRecord> own,
                             const app::Settings& settings, bool as_one_line);

}  // namespace etcdmon::cli
