#include "series/forecast/past_values.hpp"

#include <algorithm>
#include <cmath>

namespace etcdmon::series::forecast {

namespace {

constexpr std::uint32_t kMinute = 60;
constexpr std::uint32_t kHour = 3600;
constexpr std::uint32_t kKeptFor = 28 * 24 * kHour;
// Values are collected a little early or late.
constexpr std::uint32_t kTolerance = 5;

std::uint32_t seconds_of(WallTime at) {
  return static_cast<std::uint32_t>(
      std::chrono::floor<std::chrono::seconds>(at).time_since_epoch().count());
}

// Within an hour, a surge that someone has cleaned up would be most of the growth, although it is
// over. A cleanup frees over a tenth of the room that was left.
std::span<const Point> since_last_cleanup(std::span<const Point> points, double limit) {
  for (auto i = points.size(); i-- > 1;) {
    const double before = points[i - 1].value;
    if (10 * (before - points[i].value) > std::abs(limit - before)) return points.subspan(i);
  }
  return points;
}

}  // namespace

void PastValues::add(const Point& point) {
  const PastValue value{seconds_of(point.at), static_cast<float>(point.value)};
  // A restart must not be missed.
  const auto interval = point.restarted ? 1 : kMinute - kTolerance;
  if (!minutes_.empty() && value.seconds < minutes_.back().seconds + interval) return;
  if (point.restarted) restarts_.push_back(value.seconds);
  minutes_.push_back(value);
  const auto is_of_last_hour = [&value](const PastValue& old) {
    return old.seconds + kHour + kTolerance >= value.seconds;
  };
  const auto recent = std::ranges::find_if(minutes_, is_of_last_hour);
  std::for_each(minutes_.begin(), recent, [this](const PastValue& old) { add_hourly(old); });
  minutes_.erase(minutes_.begin(), recent);
  std::erase_if(restarts_, [&value](std::uint32_t at) { return at + kKeptFor < value.seconds; });
}

void PastValues::add_hourly(const PastValue& value) {
  const bool restarted = std::ranges::binary_search(restarts_, value.seconds);
  if (restarted || hours_.empty() || value.seconds + kTolerance >= hours_.last().seconds + kHour) {
    hours_.add(value);
  } else {
    hours_.raise_last(value.value);
  }
}

void PastValues::add_older(std::span<const Point> points) {
  const auto known = hours_.since_four_weeks(0);
  const PastValue* const first = !known.empty()      ? &known.front()
                                 : !minutes_.empty() ? &minutes_.front()
                                                     : nullptr;
  std::vector<PastValue> older;
  for (const auto& point : points) {
    const PastValue value{seconds_of(point.at), static_cast<float>(point.value)};
    if (first != nullptr && value.seconds >= first->seconds) break;
    if (point.restarted) restarts_.push_back(value.seconds);
    older.push_back(value);
  }
  hours_.add_older(older);
  std::ranges::sort(restarts_);
}

Point PastValues::point_of(const PastValue& value) const {
  return {.at = WallTime(std::chrono::seconds(value.seconds)),
          .value = value.value,
          .restarted = std::ranges::binary_search(restarts_, value.seconds)};
}

std::optional<WallTime> PastValues::last_at() const {
  if (minutes_.empty()) return std::nullopt;
  return WallTime(std::chrono::seconds(minutes_.back().seconds));
}

std::optional<TimeToLimit> PastValues::time_to(double limit, Drops drops) const {
  // If the last hour alone says that little time is left, the usual growth does not matter.
  constexpr Duration kSoon = std::chrono::hours(2);
  const auto hours = hours_.since_four_weeks(minutes_.empty() ? 0 : minutes_.back().seconds);
  std::vector<Point> points;
  points.reserve(hours.size() + minutes_.size());
  for (const auto& value : hours) points.push_back(point_of(value));
  for (const auto& value : minutes_) points.push_back(point_of(value));
  const auto last_hour = std::span(points).subspan(hours.size());
  const auto recent = time_to_limit(since_last_cleanup(last_hour, limit), limit, drops);
  if (hours.empty() || (recent && recent->latest && *recent->latest <= kSoon)) return recent;
  return time_to_limit(points, limit, drops);
}

}  // namespace etcdmon::series::forecast
