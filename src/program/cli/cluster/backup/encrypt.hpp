// cli/cluster/backup/encrypt.hpp: `backup encrypt`, which the monitor runs.
#pragma once

#include "cli/cluster/backup/backup.hpp"

namespace etcdmon::cli {

Result<Exit> encrypt_backups(const BackupRequest& request);

}  // namespace etcdmon::cli
