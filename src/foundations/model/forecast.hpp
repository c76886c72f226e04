// model/forecast.hpp: when a limit of a cluster will be reached if the past continues.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "base/clock.hpp"

namespace etcdmon::model {

/// nullopt: not within `horizon`. The limit is reached between `earliest` and `latest` in 8 of 10
/// cases, if nothing is cleaned up before.
struct LimitForecast {
  std::optional<WallTime> earliest{};
  std::optional<WallTime> expected{};  ///< the median
  std::optional<WallTime> latest{};
  std::string member{};  ///< the name of the member that reaches it first
  Duration horizon{};    ///< a year, or less if there are few values
  Duration based_on{};   ///< the time that the values cover

  bool operator==(const LimitForecast&) const = default;
};

/// nullopt: unknown.
struct Forecasts {
  std::optional<LimitForecast> db_full{};    ///< a database reaches its quota
  std::optional<LimitForecast> disk_full{};  ///< the file system of a data directory is full
  std::optional<LimitForecast> fd_limit{};   ///< a member has as many open files as it may
};

/// With the participle "full": "full in 12 to 20 days", "full in 3 hours at the earliest", "not
/// full within a year".
std::string describe(const LimitForecast& forecast, WallTime now, std::string_view participle);

}  // namespace etcdmon::model
