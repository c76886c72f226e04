// alert/routing/mute_time.hpp: named times of the day, week or year, in which routes send no
// messages.
#pragma once

#include <chrono>
#include <string>
#include <utility>
#include <vector>

#include "base/clock.hpp"
#include "base/result.hpp"
#include "base/time_zone.hpp"

namespace etcdmon::alert {

/// Contains a moment if all conditions are met. An empty condition is always met.
class TimeInterval {
 public:
  struct Text {
    std::vector<std::string> times;          ///< "09:00-17:30", "22:00-06:00"
    std::vector<std::string> weekdays;       ///< "mon-fri", "sunday"
    std::vector<std::string> days_of_month;  ///< "1", "1-7", "-1" is the last day
    std::vector<std::string> months;         ///< "12", "june-august"
    bool local = false;                      ///< in the machine's time zone, not in UTC
    std::string location;                    ///< "Europe/Berlin"; empty: as `local` says
  };
  /// Errors: kInvalidArgument, with the invalid text; those of config::find_time_zone().
  static Result<TimeInterval> parse(const Text& text);

  bool contains(WallTime at) const;

 private:
  using Ranges = std::vector<std::pair<int, int>>;  ///< with both ends

  bool has_day(std::chrono::local_days date) const;

  Ranges minutes_;         ///< of the day
  Ranges after_midnight_;  ///< the rest of ranges that began on the day before
  Ranges weekdays_;        ///< 0 is Sunday
  Ranges days_;            ///< negative: from the end of the month
  Ranges months_;          ///< 1 to 12
  TimeZone zone_ = TimeZone::utc();
};

struct MuteTime {
  std::string name;
  std::vector<TimeInterval> intervals;

  bool contains(WallTime at) const;
};

}  // namespace etcdmon::alert
