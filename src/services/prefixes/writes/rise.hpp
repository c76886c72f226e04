// prefixes/writes/rise.hpp: finds when a rate rose, from what, and to what. Pure.
#pragma once

#include <optional>
#include <span>

#include "prefixes/writes/period.hpp"

namespace etcdmon::prefixes {

/// The smallest rise that is worth a sentence.
struct LeastRise {
  double per_second = 0;
  double sum = 0;
};

/// The minutes or slices in which a rise began and ended have only a part of it. They count neither
/// for `rate` nor for `usual_rate`.
struct RateRise {
  WallMinute since{};
  std::optional<WallTime> until{};  ///< nullopt: it lasts
  double rate = 0;
  double usual_rate = 0;
  bool is_lower_bound = false;  ///< of `rate`: the rise is too short to be measured
  bool has_start = true;        ///< false: nothing was sampled before it, so `usual` follows it
  WallTime began{};             ///< in the minute `since`: to a few seconds if slices show it
  std::span<const WritePeriod> during{};  ///< the periods that have any part of it
  std::span<const WritePeriod> usual{};   ///< empty if one of `during` shows the usual rate

  double factor(const LeastRise& least) const { return rate / (usual_rate + least.per_second); }
};

/// The time around the highest rate since `from`, if that rate is unusual. `periods` are sorted by
/// time, and of one length; the result refers to them.
std::optional<RateRise> find_rise(std::span<const WritePeriod> periods, WriteMeasure measure,
                                  WallMinute from, const LeastRise& least);
std::optional<RateRise> find_rise(std::span<const WritePeriod> periods,
                                  double OtherRequests::* count, WallMinute from,
                                  const LeastRise& least);

}  // namespace etcdmon::prefixes
