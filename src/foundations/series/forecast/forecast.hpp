// series/forecast/forecast.hpp: predicts when a growing value reaches its limit.
#pragma once

#include <cstdint>
#include <optional>
#include <span>

#include "base/clock.hpp"

namespace etcdmon::series::forecast {

struct Point {
  WallTime at;
  double value = 0;
  bool restarted = false;  ///< since the previous point, the measured process began again
};

/// How a value behaves when something is cleaned up.
enum class Drops : std::uint8_t {
  kAlwaysReset,  ///< it falls only then: the size of a database file
  kMayBeUsual,   ///< it also falls by itself: a full disk, open files
};

/// From the last point on. nullopt: not within `horizon`.
struct TimeToLimit {
  std::optional<Duration> earliest{};  ///< sooner in 1 of 10 cases
  std::optional<Duration> expected{};  ///< the median
  std::optional<Duration> latest{};    ///< later in 1 of 10 cases
  Duration horizon{};                  ///< how far the points allow to look
  Duration based_on{};                 ///< the time that the points cover

  bool operator==(const TimeToLimit&) const = default;
};

inline constexpr Duration kHorizon = std::chrono::hours(365 * 24);
/// Nothing is said about times that are so many times as long as the past.
inline constexpr int kFurthest = 100;
/// A shorter past says nothing.
inline constexpr Duration kShortestPast = std::chrono::minutes(10);

/// Predicts from `points`, oldest first, when the value reaches `limit` if nothing is cleaned up
/// before. Up to four weeks of them are used, one an hour is enough.
///
/// Growth is the usual growth at that hour and weekday, and a part of its latest deviation: the
/// part that lasted in the past of these points. The interval follows from how wrong this was in
/// that past, and widens beyond it.
///
/// nullopt if the points cover less than kShortestPast.
std::optional<TimeToLimit> time_to_limit(std::span<const Point> points, double limit, Drops drops);

/// Combines two forecasts of the same time: the earlier `earliest`, and the geometric mean of the
/// others, where "not within the horizon" counts as the horizon.
TimeToLimit combine(const TimeToLimit& a, const TimeToLimit& b);

}  // namespace etcdmon::series::forecast
