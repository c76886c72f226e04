// cli/target/default_endpoint.hpp: warns if a command uses 127.0.0.1:2379 although its environment
// names another cluster.
//
// `ctl` reads the variables of etcdctl, and all other commands the configuration of the monitor.
// Scripts rely on that, so neither takes its cluster from the other's.
#pragma once

#include <string>

#include "config/loader.hpp"

namespace etcdmon::cli {

/// For the commands that ignore ETCDCTL_*. Empty: these variables name no other cluster.
std::string warning_about_etcdctl_variables(const config::Environment& environment);

/// For the commands that connect to etcd. Empty: there is no saved login.
std::string warning_about_login(const config::Environment& environment,
                                const config::ReadFile& read_file);

/// For `ctl`, which ignores ETCD_MONITOR_* and the configuration file unless a flag asks for them.
/// Empty: they name no other cluster.
std::string warning_about_configuration(const config::Environment& environment,
                                        const config::ReadFile& read_file);

}  // namespace etcdmon::cli
