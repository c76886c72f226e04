#include "api/metrics/process_stats.hpp"

namespace etcdmon::api {

void append_process_stats(ExpositionWriter& writer, const ProcessStats& stats) {
  using metrics::Kind;
  writer.family("process_cpu_seconds_total", "User and system CPU time of this process.",
                Kind::kCounter);
  writer.sample({}, stats.cpu_seconds);
  const auto gauge = [&](std::string_view name, std::string_view help, const auto& value) {
    writer.family(name, help, Kind::kGauge);
    if (value) writer.sample({}, *value);
  };
  gauge("process_resident_memory_bytes", "Resident memory of this process.", stats.resident_bytes);
  gauge("process_virtual_memory_bytes", "Virtual memory of this process.", stats.virtual_bytes);
  gauge("process_open_fds", "Open file descriptors of this process.", stats.open_fds);
  gauge("process_max_fds", "Maximum number of open file descriptors of this process.",
        stats.max_fds);
  gauge("process_start_time_seconds", "Start time of this process, as a Unix timestamp.",
        stats.start_time_seconds);
}

}  // namespace etcdmon::api
