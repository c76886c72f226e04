#include "insight/incident/failures.hpp"

#include <algorithm>
#include <chrono>

#include <fmt/format.h>

#include "base/units.hpp"
#include "model/rejections.hpp"

namespace etcdmon::insight {

std::string FailedRequests::text() const {
  return fmt::format("Up to {} of all requests fail{}.", human_percent(100 * highest_share),
                     until ? "ed" : "");
}

std::vector<FailedRequests> failures_in(const store::MetricsResult& ratios,
                                        const store::MetricsResult& rates, WallTime now,
                                        std::span<const WallTime> outages) {
  constexpr double kLeastShare = 0.01;
  // Clients that back off send no requests for a while, and the newest value may not be stored yet.
  constexpr std::chrono::seconds kLongestPause{30};
  std::vector<FailedRequests> found;
  if (ratios.series.empty() || rates.series.empty()) return found;
  const auto& points = ratios.series.front().points;
  const Duration interval = ratios.coarsest == store::HistoryResolution::kRaw
                                ? Duration(ratios.step)
                                : std::max<Duration>(ratios.step, std::chrono::minutes(1));
  for (const auto& point : points) {
    if (point.average <= kLeastShare) continue;
    const auto begins = [&](WallTime outage) {
      return outage >= found.back().since + 2 * interval && outage < point.at + interval;
    };
    if (found.empty() || point.at - *found.back().until > kLongestPause ||
        std::ranges::any_of(outages, begins))
      found.push_back({.since = point.at, .interval = interval});
    auto& last = found.back();
    last.until = point.at + interval;
    last.highest_share = std::max(last.highest_share, point.average);
    const auto& all = rates.series.front().points;
    const auto rate = std::ranges::lower_bound(all, point.at, {}, &store::MetricsPoint::at);
    if (rate != all.end())
      last.count += point.average * rate->average * std::chrono::duration<double>(interval).count();
  }
  if (!found.empty() && points.back().average > kLeastShare &&
      now - *found.back().until <= kLongestPause)
    found.back().until.reset();
  std::erase_if(found, [](const FailedRequests& one) { return one.count < model::kFewRequests; });
  return found;
}

}  // namespace etcdmon::insight
