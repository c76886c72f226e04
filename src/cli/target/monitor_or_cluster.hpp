// cli/target/monitor_or_cluster.hpp: commands that ask a running monitor, and etcd if there is
// none.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "cli/command/start_up.hpp"
#include "cli/target/monitor_client.hpp"

namespace etcdmon::cli {

struct MonitorOrCluster {
  Usage usage;                 ///< without `settings`
  std::size_t arguments = 0;   ///< number of words that name the subcommand
  int no_answer = kUnhealthy;  ///< exit code if the monitor does not answer, or refuses
  /// `clusters`: the one of --cluster, or all. Returns the exit code.
  std::function<Result<int>(const MonitorClient& monitor, const std::vector<std::string>& clusters,
                            const config::ParsedFlags& flags)>
      ask_monitor;
  /// Gets a command line without the flags that only concern a monitor.
  std::function<int(const std::vector<std::string>& arguments)> ask_cluster;
};

/// The command has --cluster, -o and the flags of both connections.
int run_with_monitor_or_cluster(const MonitorOrCluster& command,
                                const std::vector<std::string>& arguments);

/// --cluster and -o.
std::vector<config::FlagSpec> cluster_and_output_flags();

/// Parses `arguments` without deciding which connection the flags belong to.
config::ParsedFlags parse_target_flags(const std::vector<std::string>& arguments);

}  // namespace etcdmon::cli
