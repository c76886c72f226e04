#include "series/anomaly/season.hpp"

#include <algorithm>
#include <chrono>
#include <cmath>
#include <limits>
#include <span>

namespace etcdmon::series::anomaly {

namespace {

constexpr std::int64_t kHalfHoursPerHour = 2;

// Times before 1970 are negative.
std::size_t place_of(std::int64_t half_hour, std::size_t places) {
  const auto length = static_cast<std::int64_t>(places);
  return static_cast<std::size_t>((half_hour % length + length) % length);
}

// The day or the week.
struct Cycle {
  std::span<float> usual;
  std::span<std::uint8_t> times;

  std::optional<float> expected(std::int64_t half_hour) const {
    constexpr unsigned kTimesToKnow = 2;
    const auto i = place_of(half_hour, usual.size());
    return times[i] >= kTimesToKnow ? std::optional(usual[i]) : std::nullopt;
  }
  void learn(std::int64_t half_hour, double mean) const {
    constexpr double kRate = 0.2;
    const auto i = place_of(half_hour, usual.size());
    const double rate = std::max(kRate, 1.0 / (times[i] + 1));
    usual[i] += static_cast<float>((mean - usual[i]) * rate);
    if (times[i] < std::numeric_limits<std::uint8_t>::max()) ++times[i];
  }
  // While it was learned slowly, a moved value would be expected at neither of its times.
  void replace(std::int64_t half_hour, double mean) const {
    usual[place_of(half_hour, usual.size())] = static_cast<float>(mean);
  }
};

// Whether `value` is `expected`, compared with a difference of `off` that is to be explained.
bool explains(double off, double value, std::optional<float> expected) {
  return expected && std::abs(value - *expected) < std::abs(off) / 2;
}

// `before`: the half hour that is an hour older, and how this cycle saw it.
Season::Comparison compare_with(const Cycle& cycle, const Season::Finished& now, double floor,
                                double mean_before, const Season::Comparison& before) {
  Season::Comparison seen{.expected = cycle.expected(now.half_hour)};
  if (!seen.expected || !before.expected) return seen;
  const double off = now.mean - *seen.expected;
  if (std::abs(off) < floor) return seen;
  const auto next = cycle.expected(now.half_hour + kHalfHoursPerHour);
  if (explains(off, now.mean, next) && explains(off, mean_before, seen.expected))
    seen.if_early = next;
  else if (explains(off, now.mean, before.expected))
    seen.if_late = before.expected;
  return seen;
}

double difference_of(const std::optional<Season::HalfHour>& half_hour) {
  return half_hour ? half_hour->mean - half_hour->usual : 0;
}

double distance_of(const std::optional<Season::HalfHour>& half_hour) {
  return std::abs(difference_of(half_hour));
}

std::optional<Season::HalfHour> with_closest_cycle(const Season::Finished& finished) {
  std::optional<Season::HalfHour> closest;
  for (const auto& seen : finished.cycles) {
    if (!seen.expected) continue;
    const Season::HalfHour each{finished.mean,
                                seen.if_early.value_or(seen.if_late.value_or(*seen.expected))};
    if (!closest || distance_of(each) < distance_of(closest)) closest = each;
  }
  return closest;
}

}  // namespace

std::optional<Season::HalfHour> Season::add(WallTime at, double value, double floor,
                                            LastHour& last_hour) {
  const auto half_hour =
      std::chrono::floor<std::chrono::duration<std::int64_t, std::ratio<1800>>>(at)
          .time_since_epoch()
          .count();
  std::optional<HalfHour> finished;
  if (half_hour != half_hour_) {
    if (count_ != 0) finished = finish_half_hour(floor, last_hour);
    half_hour_ = half_hour;
    sum_ = 0;
    count_ = 0;
  }
  sum_ += value;
  ++count_;
  return finished;
}

std::optional<Season::HalfHour> Season::finish_half_hour(double floor, LastHour& last_hour) {
  Finished now{.half_hour = half_hour_, .mean = sum_ / static_cast<double>(count_)};
  auto& kept = last_hour[place_of(half_hour_, last_hour.size())];
  auto before = kept && kept->half_hour == half_hour_ - kHalfHoursPerHour ? *kept : Finished{};
  const auto reported = with_closest_cycle(before);
  const std::array cycles{Cycle{day_, times_in_day_}, Cycle{week_, times_in_week_}};
  for (std::size_t i = 0; i < cycles.size(); ++i) {
    auto& earlier = before.cycles[i];
    if (earlier.if_late && explains(before.mean - *earlier.expected, now.mean, earlier.expected))
      cycles[i].replace(before.half_hour, before.mean);
    else
      earlier.if_late.reset();
    now.cycles[i] = compare_with(cycles[i], now, floor, before.mean, earlier);
    if (now.cycles[i].if_early)
      cycles[i].replace(half_hour_, now.mean);
    else
      cycles[i].learn(half_hour_, now.mean);
  }
  kept = now;
  const auto overdue = with_closest_cycle(before);
  const auto present = with_closest_cycle(now);
  const bool is_overdue =
      distance_of(overdue) > std::max(distance_of(reported), distance_of(present));
  auto result = is_overdue ? overdue : present;
  if (result) {
    result->new_differences =
        difference_of(present) + difference_of(overdue) - difference_of(reported);
  }
  return result;
}

}  // namespace etcdmon::series::anomaly
