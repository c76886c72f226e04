#include "series/forecast/testing/loads.hpp"

#include <algorithm>
#include <cmath>
#include <vector>

namespace etcdmon::series::forecast::test {

namespace {

double hour_of_day(double hour) {
  return std::fmod(hour, 24);
}
bool is_weekend(double hour) {
  return std::fmod(hour, 168) >= 120;
}

// Writes vary with the hour, from day to day and at the weekend. Sometimes their level changes for
// good, or for some hours.
Load office(Random& random) {
  const double cycle = random.uniform(0, 0.95);
  const double weekend = random.uniform(0.2, 1);
  const double peak = random.uniform(0, 24);
  const double daily_change = random.uniform(0.05, 0.5);
  return [=, &random, today = -1.0, day = 1.0, level = 1.0, surge_ends = 0.0](double hour,
                                                                              double step) mutable {
    if (std::floor(hour / 24) != today) {
      today = std::floor(hour / 24);
      day = std::sqrt(day) * std::exp(random.normal(daily_change));
    }
    if (random.chance(step / 24 / 60)) level *= std::exp(random.normal(0.7));
    if (random.chance(step / 24 / 20)) surge_ends = hour + random.uniform(2, 24);
    const double of_day = 1 + cycle * std::sin((hour_of_day(hour) - peak) / 12 * M_PI);
    return day * level * of_day * (is_weekend(hour) ? weekend : 1) * (hour < surge_ends ? 8 : 1) *
           random.uniform(0.3, 1.7);
  };
}

Load constant(Random& random) {
  const double noise = random.uniform(0, 0.5);
  return [=, &random](double, double) { return std::exp(random.normal(noise)); };
}

// The level changes every some hours or weeks.
Load steps(Random& random) {
  const double lasts = random.any_size(6, 500);
  return [=, &random, level = std::exp(random.normal(0.7))](double, double step) mutable {
    if (random.chance(step / lasts)) level = std::exp(random.normal(0.7));
    return level * random.uniform(0.5, 1.5);
  };
}

// Some hours of each day have most of the writes.
Load daily_jobs(Random& random) {
  std::vector<double> hours(static_cast<std::size_t>(random.uniform(1, 5)));
  for (auto& hour : hours) hour = std::floor(random.uniform(0, 24));
  const double size = random.uniform(2, 20);
  const double varies = random.uniform(0, 0.6);
  const double rest = random.uniform(0.1, 1);
  return [=, &random, today = -1.0, job = 0.0](double hour, double) mutable {
    if (std::floor(hour / 24) != today) {
      today = std::floor(hour / 24);
      job = size * std::exp(random.normal(varies));
    }
    const bool runs = std::ranges::find(hours, std::floor(hour_of_day(hour))) != hours.end();
    return rest * random.uniform(0.5, 1.5) + (runs ? job : 0);
  };
}

// Writes in working hours, and some percent more each week.
Load more_each_week(Random& random) {
  const double more = random.uniform(0, 0.08);
  const double from = random.uniform(6, 10);
  const double to = random.uniform(15, 22);
  const double night = random.uniform(0, 0.5);
  const bool works_at_weekends = random.chance(0.5);
  return [=, &random](double hour, double) {
    const bool works = hour_of_day(hour) >= from && hour_of_day(hour) < to &&
                       (works_at_weekends || !is_weekend(hour));
    return std::pow(1 + more, hour / 168) * (works ? 1 : night) * random.uniform(0.3, 1.7);
  };
}

// No cycle: the level moves all the time, and returns within hours or weeks.
Load wandering(Random& random) {
  const double spread = random.uniform(0.2, 0.9);
  const double lasts = random.any_size(2, 300);
  return [=, &random, level = random.normal(spread)](double, double step) mutable {
    const double keeps = std::exp(-step / lasts);
    level = keeps * level + random.normal(spread * std::sqrt(1 - keeps * keeps));
    return std::exp(level) * random.uniform(0.7, 1.3);
  };
}

// Busy for some hours, then quiet for hours or days.
Load episodes(Random& random) {
  const double busy = random.uniform(1, 12);
  const double quiet = random.uniform(2, 60);
  const double rest = random.uniform(0.02, 0.3);
  return [=, &random, is_busy = random.chance(0.3)](double, double step) mutable {
    if (random.chance(step / (is_busy ? busy : quiet))) is_busy = !is_busy;
    return (is_busy ? 1 : rest) * std::exp(random.normal(0.4));
  };
}

constexpr LoadKind kForChoosing[] = {{"office", office}, {"constant", constant}, {"steps", steps}};
constexpr LoadKind kForJudging[] = {{"daily jobs", daily_jobs},
                                    {"more each week", more_each_week},
                                    {"wandering", wandering},
                                    {"busy and quiet", episodes}};

}  // namespace

double Random::any_size(double from, double to) {
  return std::exp(uniform(std::log(from), std::log(to)));
}

std::span<const LoadKind> loads_for_choosing() {
  return kForChoosing;
}

std::span<const LoadKind> loads_for_judging() {
  return kForJudging;
}

}  // namespace etcdmon::series::forecast::test
