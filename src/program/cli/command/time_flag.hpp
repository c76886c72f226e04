// cli/command/time_flag.hpp: a flag with a time that is sent to a monitor.
#pragma once

#include <string>
#include <string_view>

#include "base/clock.hpp"
#include "cli/command/options.hpp"

namespace etcdmon::cli {

/// Takes every form of parse_time(). Its value is RFC 3339 or a duration, which the monitors of all
/// releases understand. A monitor counts a duration back from its own clock.
struct TimeFlag : TextFlag {
  /// `what`: "Start time". `more`: sentences after the examples.
  TimeFlag(Options& owner, std::string name, const std::string& what, const std::string& more = {},
           std::string default_value = {});
  /// --to, the end of the period that begins at `from`.
  TimeFlag(Options& owner, const TimeFlag& from);
};

/// As parse_time(), but it looks ahead: a time of day is the next one, and a duration counts from
/// `now`. Errors: kInvalidArgument, also for a time in the past.
Result<WallTime> parse_start(std::string_view text, WallTime now);

/// --start, for something that can be scheduled.
struct StartFlag : Flag<WallTime> {
  explicit StartFlag(Options& owner);
};

}  // namespace etcdmon::cli
