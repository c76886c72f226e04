// bench/settings.hpp: the configuration section `benchmark`.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "bench/report/targets.hpp"
#include "config/schema.hpp"

namespace etcdmon::bench {

struct BenchmarkSettings {
  std::string type = "mixed";  ///< the default workload
  std::uint64_t ops = 10'000;
  report::SloTargets targets;
  std::chrono::milliseconds interval{0};  ///< between scheduled benchmarks; 0: none
  std::chrono::milliseconds duration{60'000};
  double rate = 200;  ///< operations a second; 0: closed loop

  static const config::Schema& schema();
  /// Why a scheduled benchmark cannot run with these settings; empty: it can.
  std::vector<config::ValidationError> schedule_errors() const;
};

/// Overrides for one cluster.
struct BenchmarkOverrides {
  std::optional<std::chrono::milliseconds> interval;

  static const config::Schema& schema();
};

}  // namespace etcdmon::bench
