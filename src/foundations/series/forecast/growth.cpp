#include "series/forecast/growth.hpp"

#include <algorithm>

namespace etcdmon::series::forecast {

namespace {

using std::chrono::hours;

constexpr Duration kLongestPast = hours(28 * 24);
constexpr Duration kCycleNeeds = hours(3 * 24);
constexpr std::int64_t kShortSteps = 60;  ///< if the points cover less than kCycleNeeds

// After a defragmentation a database soon takes a part of the space back: that is no trend.
constexpr Duration kRecovery = std::chrono::minutes(15);

bool is_reset(std::span<const Point> points, std::size_t i, Drops drops) {
  if (points[i].restarted) return true;
  const double drop = points[i - 1].value - points[i].value;
  if (drop <= 0) return false;
  if (drops == Drops::kAlwaysReset) return true;
  // What falls by more than it varied in the day before was cleaned up or restarted.
  double least = points[i - 1].value;
  double most = least;
  for (std::size_t j = i; j-- > 0 && points[i].at - points[j].at <= hours(25);) {
    least = std::min(least, points[j].value);
    most = std::max(most, points[j].value);
  }
  return i > 1 && drop > 1.5 * (most - least);
}

// The growth since the first point. While a value recovers from a reset, it grows as on average.
std::vector<Point> grown(std::span<const Point> points, Drops drops) {
  std::vector<char> recovers(points.size());
  WallTime until{};
  double growth = 0;
  Duration time{0};
  for (std::size_t i = 1; i < points.size(); ++i) {
    if (is_reset(points, i, drops)) until = points[i].at + kRecovery;
    recovers[i] = points[i].at <= until;
    if (recovers[i]) continue;
    growth += points[i].value - points[i - 1].value;
    time += points[i].at - points[i - 1].at;
  }
  const double average = time > Duration(0) ? growth / static_cast<double>(time.count()) : 0;
  std::vector<Point> out{{points[0].at, 0}};
  for (std::size_t i = 1; i < points.size(); ++i) {
    const auto passed = static_cast<double>((points[i].at - points[i - 1].at).count());
    const double more = recovers[i] ? average * passed : points[i].value - points[i - 1].value;
    out.push_back({points[i].at, out.back().value + more});
  }
  return out;
}

}  // namespace

Growth::Growth(std::span<const Point> points, Drops drops) {
  const auto end = points.back().at;
  while (end - points.front().at > kLongestPast) points = points.subspan(1);
  const auto past = end - points.front().at;
  step_ = past >= kCycleNeeds ? Duration(hours(1)) : past / kShortSteps;
  const auto count = static_cast<std::size_t>(past / step_);
  const auto curve = grown(points, drops);
  total_.resize(count + 1);
  std::size_t next = 1;
  for (std::size_t i = 0; i <= count; ++i) {
    const auto at = end - step_ * static_cast<std::int64_t>(count - i);
    while (next + 1 < curve.size() && curve[next].at < at) ++next;
    const auto& from = curve[next - 1];
    const auto& to = curve[next];
    const double share = std::chrono::duration<double>(at - from.at) / (to.at - from.at);
    total_[i] = from.value + (to.value - from.value) * std::clamp(share, 0.0, 1.0);
  }
  mean_ = (total_.back() - total_.front()) / static_cast<double>(count);
  first_hour_ =
      std::chrono::floor<hours>((end - step_ * static_cast<std::int64_t>(count)).time_since_epoch())
          .count();
  has_cycle_ = past >= kCycleNeeds;
  if (has_cycle_) learn_cycles();
}

void Growth::learn_cycles() {
  std::array<double, kDay> by_hour{};
  std::array<double, kDay> hours_seen{};
  std::array<double, 7> by_day{};
  std::array<double, 7> days_seen{};
  for (std::size_t i = 1; i < total_.size(); ++i) {
    const auto hour = (static_cast<std::size_t>(first_hour_) + i - 1) % kWeek;
    const double growth = before(i, 1) - mean_;
    by_hour[hour % kDay] += growth;
    hours_seen[hour % kDay] += 1;
    by_day[hour / kDay] += growth;
    days_seen[hour / kDay] += 1;
  }
  const bool knows_days = steps() >= 2 * kWeek;
  double mean = 0;
  for (std::size_t i = 0; i < kWeek; ++i) {
    double usual = by_hour[i % kDay] / (hours_seen[i % kDay] + 1);
    if (knows_days) usual += by_day[i / kDay] / (days_seen[i / kDay] + kDay);
    cycle_[i + 1] = cycle_[i] + usual;
    mean = cycle_[i + 1] / kWeek;
  }
  for (std::size_t i = 0; i <= kWeek; ++i) cycle_[i] -= mean * static_cast<double>(i);
}

double Growth::usual(std::size_t from, std::size_t to) const {
  double growth = mean_ * static_cast<double>(to - from);
  if (has_cycle_) {
    const auto first = static_cast<std::size_t>(first_hour_);
    growth += cycle_[(first + to) % kWeek] - cycle_[(first + from) % kWeek];
  }
  return growth;
}

}  // namespace etcdmon::series::forecast
