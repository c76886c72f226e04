// cli/cluster/ctl_cluster.hpp: lets `ctl` use a cluster of the configuration.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "base/result.hpp"
#include "config/loader.hpp"

namespace etcdmon::cli {

/// Set by `demo env` to the demo's configuration file. ETCD_MONITOR_CONFIG cannot serve, since
/// scripts rely on `ctl` ignoring it.
inline constexpr const char* kDemoConfigVariable = "ETCD_MONITOR_DEMO_CONFIG";

/// What `ctl` runs with.
struct CtlCall {
  std::vector<std::string> arguments;
  config::Environment environment;
  std::map<std::string, std::string>
      monitor_flags{};                          ///< the removed ones: "--config" and its value
  std::vector<std::string> configured_flags{};  ///< of ctl, which the configuration has set
  /// Connection flags without which the configuration is incomplete: "--key=client.key".
  std::vector<std::string> completing_flags{};
  std::string demo_directory{};  ///< empty: the cluster is not that of a demo
};

/// Removes --config, --cluster=NAME or --cluster-name, --backup-directory and --password-file from
/// the arguments. If they select a configured cluster, the cluster's endpoints, TLS files and login
/// replace the ETCDCTL_* variables for them; flags still override them, and complete the
/// configuration as they do for the monitor. If nothing names a cluster, kDemoConfigVariable stands
/// for --config. Errors: kInvalidArgument.
Result<CtlCall> with_configured_cluster(CtlCall call, const config::ReadFile& read_file);

/// The command for a shell: `etcd-monitor ctl`, `flag`, and the valid `arguments` without their
/// passwords and tokens. The command then asks for a password. Empty: an argument cannot be printed
/// as it is.
std::string ctl_command_line(const std::string& flag, const std::vector<std::string>& arguments);

}  // namespace etcdmon::cli
