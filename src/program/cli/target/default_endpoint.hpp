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

/// A cluster that a command does not use.
struct IgnoredCluster {
  std::string source;  ///< the file or variable that names it
  std::string flag;    ///< makes the command use it; empty: there is no such cluster
  std::string name{};  ///< in the file

  /// Empty if `flag` is.
  std::string warning() const;
};

/// For `ctl`, which ignores ETCD_MONITOR_* and the configuration file unless a flag asks for them.
IgnoredCluster cluster_of_configuration(const config::Environment& environment,
                                        const config::ReadFile& read_file);

/// Blocks for a second at most.
bool default_endpoint_refuses_connections();

}  // namespace etcdmon::cli
