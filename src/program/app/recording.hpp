// app/recording.hpp: writes the input of each step to a file, for the replays in tests/replay.
#pragma once

#include <string>

#include "evaluation/input.hpp"
#include "model/known_cluster.hpp"

namespace etcdmon::app {

/// An input, and what is needed to make the state of a monitor that has just started.
struct RecordedStep {
  int process = 0;       ///< changes with a restart
  SteadyTime started{};  ///< also changes with a reload that opens new connections
  model::KnownCluster known{};
  evaluation::Input input{};
};

/// A line "path value" for each field, then an empty line. tests/data/stories/README.md has the
/// format.
std::string recorded_text(const RecordedStep& step);

/// Appends the step to the file $ETCDMON_RECORDING, if that variable is set.
///
/// Threads: the daemon's loop only, which it blocks.
/// Errors:  if the file cannot be written or has 1 GiB, the recording ends with a line on stderr.
void record_step(const evaluation::Input& input, const model::KnownCluster& known,
                 SteadyTime started);

}  // namespace etcdmon::app
