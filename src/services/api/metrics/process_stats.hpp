// api/metrics/process_stats.hpp: resource usage of this process.
#pragma once

#include "api/metrics/exposition.hpp"
#include "os/process.hpp"

namespace etcdmon::api {

using os::ProcessStats;

/// The standard process_* families.
void append_process_stats(ExpositionWriter& writer, const ProcessStats& stats);

}  // namespace etcdmon::api
