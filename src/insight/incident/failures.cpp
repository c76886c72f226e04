#include "insight/incident/failures.hpp"

#include <algorithm>
#include <chrono>

#include <fmt/format.h>

#include "base/units.hpp"

namespace etcdmon::insight {

std::string FailedRequests::text() const {
  return fmt::format("Up to {} of the requests fail, measured over {}.",
                     human_percent(100 * highest_share), human_duration(interval));
}

std::vector<FailedRequests> failures_in(const store::MetricsResult& ratios, WallTime now) {
  constexpr double kLeastShare = 0.01;
  // Clients that back off send no requests for a while, and the newest value may not be stored yet.
  constexpr std::chrono::seconds kLongestPause{30};
  std::vector<FailedRequests> found;
  if (ratios.series.empty()) return found;
  const auto& points = ratios.series.front().points;
  const Duration interval = ratios.coarsest == store::HistoryResolution::kRaw
                                ? Duration(ratios.step)
                                : std::max<Duration>(ratios.step, std::chrono::minutes(1));
  for (const auto& point : points) {
    if (point.average <= kLeastShare) continue;
    if (found.empty() || point.at - *found.back().until > kLongestPause)
      found.push_back({.since = point.at, .interval = interval});
    auto& last = found.back();
    last.until = point.at + interval;
    last.highest_share = std::max(last.highest_share, point.average);
  }
  if (!found.empty() && points.back().average > kLeastShare &&
      now - *found.back().until <= kLongestPause)
    found.back().until.reset();
  return found;
}

}  // namespace etcdmon::insight
