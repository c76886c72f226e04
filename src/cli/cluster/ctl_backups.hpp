// cli/cluster/ctl_backups.hpp: lets `ctl` read the monitor's backups and history.
#pragma once

#include "cli/cluster/ctl_cluster.hpp"

namespace etcdmon::cli {

/// From now on, --file also accepts the name of a backup, and the path of a compressed or encrypted
/// one. Also sets recovery::monitor_records().
void let_ctl_read_monitor(const CtlCall& call);

}  // namespace etcdmon::cli
