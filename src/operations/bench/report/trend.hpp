// bench/report/trend.hpp: detects regressions in a series of benchmarks.
#pragma once

#include <chrono>
#include <cstddef>
#include <optional>
#include <span>

#include "base/clock.hpp"
#include "bench/report/compare.hpp"

namespace etcdmon::bench::report {

struct PastRun {
  WallTime began;
  ComparedRun run;
};

/// The comparison of the latest run with earlier ones.
struct Trend {
  /// The number of earlier runs that a comparison needs.
  static constexpr std::size_t kMinRuns = 3;
  static constexpr std::size_t kMaxRuns = 5;
  /// A single regression may be noise.
  static constexpr std::size_t kConfirmedAfter = 2;
  /// After this time, a lower performance becomes the new baseline.
  static constexpr std::chrono::hours kMaxAge{30 * 24};

  std::optional<Comparison> newest;         ///< unset: too few earlier runs
  std::size_t consecutive_regressions = 0;  ///< up to the latest run

  bool is_regression() const { return consecutive_regressions >= kConfirmedAfter; }
};

/// `runs`: oldest first. Runs with a regression are not part of the baseline, so that a cluster
/// that became slow is not compared with its slow runs. Ignores runs with another workload or load
/// than the latest one, and runs that are too short or were limited by the load generator.
///
/// Takes about 10 ms per run.
Trend trend_of(std::span<const PastRun> runs, double margin);

struct Regression {
  const ComparedValue* value = nullptr;  ///< the one with the largest regression; nullptr: none
  /// 0.5: latency is 1.5 times as high, or throughput was 1.5 times as high before.
  double share = 0;
};
Regression largest_regression(const Comparison& comparison);

}  // namespace etcdmon::bench::report
