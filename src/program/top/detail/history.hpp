// top/detail/history.hpp: metrics over time, for the charts.
#pragma once

#include <array>
#include <chrono>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/clock.hpp"
#include "openapi/answers.hpp"

namespace etcdmon::top {

struct Point {
  WallTime at;
  double value = 0;
};
using Series = std::vector<Point>;  ///< the oldest first

struct MetricSeries {
  std::map<std::string, Series> members;  ///< by name
  Series cluster;
};

/// The metrics that the charts show.
inline constexpr std::array<std::string_view, 8> kChartMetrics = {"up",
                                                                  "state_code",
                                                                  "is_leader",
                                                                  "read_requests_per_second",
                                                                  "write_requests_per_second",
                                                                  "probe_read_p50_seconds",
                                                                  "probe_read_p99_seconds",
                                                                  "wal_fsync_p99_seconds"};

struct History {
  std::map<std::string, MetricSeries, std::less<>> metrics;
  Duration step{std::chrono::seconds(10)};    ///< between two points
  WallTime recorded;                          ///< time of the newest point of record()
  std::optional<WallTime> in_memory_since{};  ///< of a monitor without a state directory

  /// Empty if the metric has no points.
  const MetricSeries& of(std::string_view metric) const;

  void add(const std::string& metric, const openapi::MetricHistory& answer);
  /// Adds one point for each metric, once in each step. Forgets points that are older than `keep`.
  void record(const openapi::CurrentMetrics& current, Duration keep);
};

/// The average in each of `count` equal parts of the time. A part without a point has the value of
/// the one before it, unless that is older than `hold`.
std::vector<std::optional<double>> averages(const Series& series, WallTime from, WallTime to,
                                            std::size_t count, Duration hold);

}  // namespace etcdmon::top
