// backup/distribution/container_volume.hpp: what a switch changes in a volume besides etcd's data.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "backup/distribution/data_directory.hpp"
#include "base/ids.hpp"

namespace etcdmon::backup {

// These are lines for the shell of BusyBox. Each may be interrupted and run again.

/// Makes etcd exit when it starts, before it opens any data, since a controller may start a
/// container at any time. An etcd that already runs is not affected.
std::string block_start(const DataDirectory& data);
std::string unblock_start(const DataDirectory& data);
/// Keeps the block between two renames, where etcd would start a new, empty cluster.
std::string unblock_if_complete(const DataDirectory& data);
/// Fails if an etcd has the database open, even in a container that the plan does not know.
std::string require_unlocked(const DataDirectory& data);

/// Bitnami's images keep the member's ID in the file `member_id`, and exit if the cluster does not
/// know that ID. This follows the switch: it keeps the file with the old data, and writes the new
/// ID. If that is unknown, the file is removed, and the image starts etcd without using an ID.
std::vector<std::string> store_member_id(const DataDirectory& data,
                                         std::optional<MemberId> restored);
/// Follows the renames of a rollback.
std::vector<std::string> bring_back_member_id(const DataDirectory& data,
                                              std::optional<MemberId> restored);

}  // namespace etcdmon::backup
