// cli/cluster/ctl_backups.hpp: lets `ctl` read the monitor's backups, change log and history.
#pragma once

#include <memory>

#include "cli/cluster/ctl_cluster.hpp"
#include "recovery/history/monitor_data.hpp"

namespace etcdmon::cli {

/// Reads the configuration only when a command needs it. Its map() also accepts the name of a
/// backup, and the path of a compressed or encrypted one. While `is_other_cluster` is true, list()
/// finds nothing, since the configuration is not that of the command's cluster.
/// Lifetime: `is_other_cluster` must outlive it.
std::unique_ptr<recovery::MonitorData> monitor_data_for(const CtlCall& call,
                                                        const bool& is_other_cluster);

}  // namespace etcdmon::cli
