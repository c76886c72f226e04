#include "model/forecast.hpp"

#include <algorithm>
#include <array>
#include <cmath>
#include <cstddef>
#include <cstdint>

#include <fmt/format.h>

namespace etcdmon::model {

namespace {

struct TimeUnit {
  double seconds;
  std::string_view one;
  std::string_view many;
};
constexpr std::array kTimeUnits = std::to_array<TimeUnit>(
    {{86'400, "day", "days"}, {3600, "hour", "hours"}, {60, "minute", "minutes"}});

// In the largest unit of which there are at least two.
const TimeUnit& unit_of(double seconds) {
  const auto fits = [seconds](const TimeUnit& unit) { return seconds >= 1.95 * unit.seconds; };
  const auto* const found = std::ranges::find_if(kTimeUnits, fits);
  return found == kTimeUnits.end() ? kTimeUnits.back() : *found;
}

struct Rounded {
  int count;
  const TimeUnit& unit;
};

enum class Round : std::uint8_t { kDown, kNearest };

// `wanted` is nullptr: the unit that suits the time.
Rounded rounded(Duration time, Round round, const TimeUnit* wanted = nullptr) {
  const double seconds = std::max(0.0, std::chrono::duration<double>(time).count());
  const auto& unit = wanted == nullptr ? unit_of(seconds) : *wanted;
  const double count = seconds / unit.seconds;
  // Values that were calculated a moment ago are a little too small.
  const double whole = round == Round::kDown ? std::floor(count + 0.05) : std::round(count);
  return {std::max(1, static_cast<int>(whole)), unit};
}

std::string to_text(const Rounded& time) {
  return fmt::format("{} {}", time.count, time.count == 1 ? time.unit.one : time.unit.many);
}

}  // namespace

std::string describe(const LimitForecast& forecast, WallTime now, std::string_view participle) {
  if (!forecast.earliest) {
    const bool whole_year = forecast.horizon >= std::chrono::hours(365 * 24);
    return fmt::format("not {} within {}", participle,
                       whole_year ? "a year" : to_text(rounded(forecast.horizon, Round::kDown)));
  }
  if (forecast.latest && *forecast.latest <= now + std::chrono::minutes(1))
    return fmt::format("{} within a minute", participle);
  const auto until = *forecast.earliest - now;
  if (!forecast.latest)
    return fmt::format("{} in {} at the earliest", participle,
                       to_text(rounded(until, Round::kDown)));
  const auto to = rounded(*forecast.latest - now, Round::kNearest);
  // "1 to 4 hours", not "90 minutes to 4 hours".
  const bool same_unit = std::chrono::duration<double>(until).count() >= to.unit.seconds;
  const auto from = rounded(until, Round::kDown, same_unit ? &to.unit : nullptr);
  if (&from.unit != &to.unit)
    return fmt::format("{} in {} to {}", participle, to_text(from), to_text(to));
  if (from.count == to.count) return fmt::format("{} in {}", participle, to_text(to));
  return fmt::format("{} in {} to {}", participle, from.count, to_text(to));
}

}  // namespace etcdmon::model
