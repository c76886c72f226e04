// cli/target/inspecting_monitor.hpp: a monitor of one cluster that runs in a command.
#pragma once

#include <atomic>
#include <string>
#include <vector>

#include "app/cluster_monitor.hpp"
#include "cli/target/inspection.hpp"

namespace etcdmon::cli {

/// Frequent checks, without probes that cost the cluster much. Errors: unusable TLS settings.
Result<app::ClusterOptions> inspection_options(const app::Settings& settings,
                                               const app::ClusterSettings& cluster,
                                               std::vector<std::string>& warnings);

/// Has a loop of its own.
struct InspectingMonitor {
  /// It is never destroyed: calls may still be in progress, and the process ends after its command.
  static InspectingMonitor& make(const app::ClusterOptions& options);
  explicit InspectingMonitor(const app::ClusterOptions& options)
      : monitor(loop.get_executor(), resolver, schedule, options, Logger{}) {}

  /// Returns when the view is as complete as that of inspect_cluster(). The monitor keeps running.
  Task<> start(const std::atomic<bool>& stop, IsSufficient is_sufficient = nullptr);

  Loop loop{1};
  net::Resolver resolver{loop.get_executor()};
  collect::Schedule schedule{loop.get_executor()};
  async::TaskScope scope{loop.get_executor(), Logger{}};
  app::ClusterMonitor monitor;
};

}  // namespace etcdmon::cli
