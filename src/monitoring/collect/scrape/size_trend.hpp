// collect/scrape/size_trend.hpp: how fast a database grows, and how large it will be.
#pragma once

#include <cstddef>
#include <optional>
#include <vector>

#include "base/clock.hpp"
#include "series/member_series.hpp"

namespace etcdmon::collect {

inline constexpr Duration kGrowthWindow = std::chrono::hours(1);
/// Over less time, compactions and batches hide the trend.
inline constexpr Duration kShortestGrowth = std::chrono::minutes(5);
inline constexpr Duration kTrendWindow = std::chrono::hours(4);
/// A shorter trend, after a restart of the monitor or a defragmentation, would take a short burst
/// of writes for the growth of hours.
inline constexpr Duration kShortestTrend = std::chrono::hours(1);

/// Keeps all sizes of the last hour, and one for each minute of the last four hours.
class SizeTrend {
 public:
  void add(SteadyTime at, double bytes);
  /// Bytes per second over kGrowthWindow; nullopt if the sizes cover less than kShortestGrowth.
  std::optional<double> growth() const;
  /// Least squares, as PromQL's predict_linear(); nullopt if the sizes cover less than
  /// kShortestTrend. If the size fell by a tenth, the database was defragmented, and earlier sizes
  /// do not count.
  std::optional<double> after(Duration ahead) const;
  std::size_t memory_bytes() const {
    return points_.capacity() * sizeof(Point) + sizes_.memory_bytes() - sizeof(sizes_);
  }

 private:
  struct Point {
    float minutes = 0;  ///< since origin_
    float mib = 0;
  };

  series::MemberSeries sizes_{{.retention = kGrowthWindow, .tail_rows = 8}};
  SteadyTime origin_;
  SteadyTime last_at_;
  double last_bytes_ = 0;
  std::vector<Point> points_;  ///< oldest first
};

}  // namespace etcdmon::collect
