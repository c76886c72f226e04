#include "prefixes/rapid_growth.hpp"

#include <algorithm>
#include <chrono>
#include <optional>
#include <ranges>

namespace etcdmon::prefixes {

namespace {

using namespace std::chrono_literals;

constexpr auto kGrowthWindow = 10min;
constexpr auto kKeptFor = 2 * kGrowthWindow;
constexpr auto kBetweenSizes = 10s;
// The growth has ended if this time had less than a small part of it. Steady growth has 30 %.
constexpr auto kEndedAfter = 3min;
constexpr double kSmallPart = 0.15;
constexpr double kQuietPart = 0.01;

}  // namespace

void DatabaseSizes::add(SteadyTime at, double bytes) {
  last_ = {at, bytes};
  if (!sizes_.empty() && at - sizes_.back().at < kBetweenSizes) return;
  sizes_.push_back(last_);
  while (at - sizes_.front().at > kKeptFor) sizes_.pop_front();
}

DatabaseSizes::Growth DatabaseSizes::growth() const {
  auto smallest = last_;
  std::optional<double> before;
  for (const auto& size : sizes_) {
    if (last_.at - size.at > kGrowthWindow) {
      before = std::max(before.value_or(0), size.bytes);
    } else if (size.bytes < smallest.bytes) {
      smallest = size;
    }
  }
  const double bytes = last_.bytes - std::max(smallest.bytes, before.value_or(0));
  // A compaction may have undone the rise.
  double rise = 0;
  double highest = last_.bytes;
  for (const auto& size : sizes_ | std::views::reverse) {
    if (last_.at - size.at > kEndedAfter) break;
    highest = std::max(highest, size.bytes);
    rise = std::max(rise, highest - size.bytes);
  }
  Growth growth{rise < kSmallPart * bytes ? 0 : std::max(0.0, bytes), last_.at - smallest.at};
  if (growth.bytes == 0) return growth;
  // A quiet time before the growth must not dilute it.
  for (const auto& size : sizes_) {
    const auto within = last_.at - size.at;
    if (size.at < smallest.at || within < kBetweenSizes) continue;
    if (size.bytes - smallest.bytes <= kQuietPart * growth.bytes) growth.within = within;
    growth.bytes_per_second =
        std::max(growth.bytes_per_second,
                 (last_.bytes - size.bytes) / std::chrono::duration<double>(within).count());
  }
  return growth;
}

}  // namespace etcdmon::prefixes
