// series/anomaly/season.hpp: the usual value of each half hour of the day and of the week.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>

#include "base/clock.hpp"

namespace etcdmon::series::anomaly {

/// Learns daily and weekly cycles in UTC. Load that follows daylight saving time moves by an hour,
/// on a date that depends on its time zone, which is unknown. So a value that comes an hour early
/// or late is usual on any day, and the cycle moves with it.
class Season {
 public:
  struct HalfHour {
    double mean = 0;
    double usual = 0;  ///< at this time of the day or of the week, whichever is closer
    /// The differences from the usual that are new with this result, of both half hours if one
    /// was overdue.
    double new_differences = 0;
  };

  /// How one cycle saw a half hour.
  struct Comparison {
    std::optional<float> expected{};  ///< before the half hour was learned; nullopt: not known yet
    /// What was expected an hour earlier, if the mean has that value. It counts as usual until the
    /// next hour shows whether the expected value is only late.
    std::optional<float> if_late{};
    std::optional<float> if_early{};  ///< what is expected an hour later, if the cycle is early
  };
  struct Finished {
    std::int64_t half_hour = 0;
    double mean = 0;
    std::array<Comparison, 2> cycles{};  ///< day, week
  };
  /// The last two half hours. Unlike a Season, they are not saved.
  using LastHour = std::array<std::optional<Finished>, 2>;

  /// Adds a value. If it begins another half hour, returns the finished one; nullopt too if that
  /// half hour was not learned twice yet. Returns the one an hour before instead if its expected
  /// value has not come, and it is more unusual. Differences below `floor` do not move a cycle.
  std::optional<HalfHour> add(WallTime at, double value, double floor, LastHour& last_hour);

 private:
  static constexpr std::size_t kDay = 48;  ///< half hours
  static constexpr std::size_t kWeek = 7 * kDay;

  std::optional<HalfHour> finish_half_hour(double floor, LastHour& last_hour);

  std::int64_t half_hour_ = 0;  ///< since 1970
  double sum_ = 0;              ///< of the values in this half hour
  std::uint64_t count_ = 0;
  std::array<float, kDay> day_{};
  std::array<float, kWeek> week_{};
  std::array<std::uint8_t, kDay> times_in_day_{};  ///< how often each was learned
  std::array<std::uint8_t, kWeek> times_in_week_{};
};

}  // namespace etcdmon::series::anomaly
