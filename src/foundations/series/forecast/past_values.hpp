// series/forecast/past_values.hpp: keeps the values from which a forecast is made.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <vector>

#include "series/forecast/forecast.hpp"
#include "series/forecast/hourly_values.hpp"

namespace etcdmon::series::forecast {

/// Keeps one value a minute of the last hour, and the highest of each hour of four weeks before.
class PastValues {
 public:
  /// Ignores values that follow the last one by less than a minute, and those that are older.
  void add(const Point& point);
  /// Adds values from before the first one, oldest first.
  void add_older(std::span<const Point> points);

  /// When a value that grows from the last one reaches `limit`. nullopt: too few values.
  std::optional<TimeToLimit> time_to(double limit, Drops drops) const;
  std::optional<WallTime> last_at() const;

 private:
  Point point_of(const PastValue& value) const;
  void add_hourly(const PastValue& value);

  std::vector<PastValue> minutes_;
  HourlyValues hours_;
  std::vector<std::uint32_t> restarts_;  ///< the times of values with Point::restarted
};

}  // namespace etcdmon::series::forecast
