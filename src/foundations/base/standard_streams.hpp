// base/standard_streams.hpp: the way of log and console to standard output and standard error.
#pragma once

#include <string>

#include "base/log.hpp"
#include "base/metrics.hpp"

namespace etcdmon {

/// Writes whole lines to os::kStdout or os::kStderr, and ignores errors. It waits for the reader
/// unless queue_standard_streams() was called. Threads: any thread.
void write_standard_stream(int stream, std::string lines);

/// For the monitor, which must not wait for its output: from now on, write_standard_stream() uses
/// an OutputQueue. Losses are logged in `format`, and a crash flushes the queue. Call it once.
void queue_standard_streams(log::Format format);

/// Call it before the process exits or restarts. Waits at most 0.7 s for queued lines.
void flush_standard_streams();

/// etcdmon_output_dropped_lines_total
void add_output_metrics(metrics::Registry& registry);

}  // namespace etcdmon
