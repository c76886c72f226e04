// backup/former_names.hpp: finds the backups that a cluster has left under another name.
#pragma once

#include <span>
#include <string>
#include <vector>

#include "backup/archive.hpp"

namespace etcdmon::backup {

struct FormerName {
  std::string name{};
  std::string location{};
  std::size_t backups = 0;
  ClusterId id{};
};

/// Whether `other` are backups of the cluster with `own` backups. Clusters with the same peer URLs
/// have the same ID, so those that were backed up side by side are different ones. Both lists begin
/// with the newest.
bool is_same_cluster_earlier(std::span<const BackupRecord> other,
                             std::span<const BackupRecord> own);

/// Searches the folders beside that of `archive`, except those of the `configured` clusters. Each
/// costs one listing and one record. A folder that cannot be read is skipped. Without `own` backups
/// there is nothing to compare, and the result is empty.
std::vector<FormerName> find_former_names(const Archive& archive, std::span<const BackupRecord> own,
                                          std::span<const std::string> configured);

/// What was found, and how to take it over. For a directory, the text ends with the command.
std::string describe_former_name(const FormerName& former, const Archive& archive,
                                 bool as_one_line);

}  // namespace etcdmon::backup
