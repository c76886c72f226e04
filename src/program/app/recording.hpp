// app/recording.hpp: writes the input of each step to a file, for the replays in tests/replay.
#pragma once

#include <string>
#include <vector>

#include "collect/monitoring_options.hpp"
#include "model/cluster_view.hpp"
#include "model/known_cluster.hpp"

namespace etcdmon::app {

struct RecordedStep {
  int process = 0;     ///< changes with a restart
  SteadyTime started;  ///< also changes with a reload that opens new connections
  collect::MonitoringOptions monitoring;
  model::KnownCluster known;
  model::Observation seen;
  std::vector<model::MemberView> views;
  model::MaintenancePtr maintenance;
};

/// A line "path value" for each field, then an empty line. tests/data/stories/README.md has the
/// format.
std::string recorded_text(const RecordedStep& step);

/// Appends the step to the file $ETCDMON_RECORDING, if that variable is set.
///
/// Threads: the daemon's loop only, which it blocks.
/// Errors:  if the file cannot be written or has 1 GiB, the recording ends with a line on stderr.
void record_step(const model::ClusterView& view, const collect::MonitoringOptions& monitoring,
                 const model::KnownCluster& known, SteadyTime started);

}  // namespace etcdmon::app
