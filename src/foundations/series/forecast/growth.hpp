// series/forecast/growth.hpp: how much a value has grown, without the times it was cleaned up.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

#include "series/forecast/forecast.hpp"

namespace etcdmon::series::forecast {

/// The growth at regular times up to the last point. Steps are an hour long if the points cover
/// kCycleNeeds or more, else shorter.
class Growth {
 public:
  static constexpr std::size_t kDay = 24;
  static constexpr std::size_t kWeek = 7 * kDay;

  /// `points`: at least two, oldest first, at different times.
  Growth(std::span<const Point> points, Drops drops);

  Duration step() const { return step_; }
  std::size_t steps() const { return total_.size() - 1; }
  bool has_cycle() const { return has_cycle_; }
  /// In the `steps` steps that end with step `end`.
  double before(std::size_t end, std::size_t steps) const {
    return total_[end] - total_[end - steps];
  }
  /// The usual growth between two steps, which may be in the future.
  double usual(std::size_t from, std::size_t to) const;

 private:
  void learn_cycles();

  Duration step_{};
  std::vector<double> total_;    ///< since the first step
  std::int64_t first_hour_ = 0;  ///< since 1970
  double mean_ = 0;              ///< a step
  bool has_cycle_ = false;
  std::array<double, kWeek + 1> cycle_{};  ///< since the start of the week, without the mean
};

}  // namespace etcdmon::series::forecast
