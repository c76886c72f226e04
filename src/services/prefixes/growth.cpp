#include "prefixes/growth.hpp"

#include <algorithm>
#include <chrono>
#include <optional>

namespace etcdmon::prefixes {

namespace {

using namespace std::chrono_literals;
using Days = std::chrono::duration<double, std::ratio<86'400>>;

constexpr int kDaysBefore = 14;
// Less than that is no day, and after more the last day is not known.
constexpr auto kShortestDay = 20h;
constexpr auto kLongestDay = 72h;

double bytes_per_day(const UsageHistory& history, const UsageHistory::Series& series,
                     std::size_t from, std::size_t to) {
  const Days days = history.times()[to] - history.times()[from];
  const auto growth = static_cast<double>(series[to].bytes - series[from].bytes);
  // An incomplete day does not predict the rest of it.
  return growth / std::max(1.0, days.count());
}

// The largest growth of a day up to `last`; nullopt: there is no earlier measurement.
std::optional<double> largest_before(const UsageHistory& history,
                                     const UsageHistory::Series& series, std::size_t last) {
  std::optional<double> largest;
  auto to = last;
  for (int day = 1; day <= kDaysBefore; ++day) {
    const auto from = history.at(history.times()[last] - day * 24h);
    if (from == to) continue;
    largest = std::max(largest.value_or(0), bytes_per_day(history, series, from, to));
    to = from;
  }
  return largest;
}

}  // namespace

std::vector<alert::PrefixGrowth> find_unusual_growth(const UsageHistory& history, double quota) {
  std::vector<alert::PrefixGrowth> found;
  if (history.empty()) return found;
  const auto last = history.times().size() - 1;
  const auto day_before = history.at(history.times()[last] - 24h);
  const auto span = history.times()[last] - history.times()[day_before];
  if (span < kShortestDay || span > kLongestDay) return found;
  for (const auto& [prefix, series] : history.prefixes()) {
    const alert::PrefixGrowth growth{
        .prefix = prefix,
        .bytes = static_cast<double>(series[last].bytes),
        .bytes_per_day = bytes_per_day(history, series, day_before, last),
        .usual_bytes_per_day = largest_before(history, series, day_before),
        .quota = quota};
    if (alert::is_unusual_growth(growth)) found.push_back(growth);
  }
  return found;
}

}  // namespace etcdmon::prefixes
