// bench/report/record.hpp: everything that the reports of a benchmark contain.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "bench/report/targets.hpp"
#include "bench/result.hpp"

namespace etcdmon::bench::report {

/// Where the benchmark ran. Empty fields are not known.
struct Environment {
  std::string tool;  ///< "etcd-monitor 0.1.0"
  std::string host;  ///< of the load generator
  unsigned cores = 0;
  std::string cluster;                ///< the configured name
  std::string cluster_id;             ///< hexadecimal
  std::vector<std::string> versions;  ///< all etcd versions of the members
  std::size_t members = 0;
};

/// The result according to etcdctl's `check perf`.
struct PresetResult {
  std::string preset;  ///< "s"
  bool passed = false;
  std::vector<std::string> reasons;  ///< one for each criterion
};

struct BenchmarkRecord {
  RunResult result;
  /// The options by the names of their flags; without the workload.
  std::vector<std::pair<std::string, std::string>> settings;
  bool open_loop = false;
  Environment environment;
  std::vector<SloVerdict> targets;
  std::optional<PresetResult> preset;
};

/// Converts nanoseconds to milliseconds.
double ms(std::uint64_t nanoseconds);
double ms(double nanoseconds);
double seconds(Duration duration);
/// "15.3s"; below one second "0.243s".
std::string short_duration(Duration duration);
/// Why the run ended early: "stopped …", "aborted: …"; empty: it did not.
std::string end_reason(const RunResult& result);

}  // namespace etcdmon::bench::report
