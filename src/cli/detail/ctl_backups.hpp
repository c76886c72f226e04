// cli/detail/ctl_backups.hpp: lets `ctl --file` read the monitor's backups.
#pragma once

#include <string>
#include <vector>

namespace etcdmon::cli {

/// From now on, --file also accepts the name of a backup, and the path of a compressed or encrypted
/// one. `arguments`: those of `ctl`, which may have --config and --cluster-name.
void let_ctl_read_backups(const std::vector<std::string>& arguments);

}  // namespace etcdmon::cli
