// insight/incident/failures.hpp: when requests failed, according to the history of metrics. Pure.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <vector>

#include "base/clock.hpp"
#include "store/history/history.hpp"

namespace etcdmon::insight {

/// Requests may fail before an alert fires, after it is resolved, or without one.
struct FailedRequests {
  WallTime since{};
  std::optional<WallTime> until{};  ///< nullopt: they still fail
  double highest_share = 0;         ///< of one interval, from 0 to 1
  Duration interval{0};             ///< of the values, and so the precision of the times
  double count = 0;

  /// "Up to 59 % of all requests fail."
  std::string text() const;
};

/// From the error ratio and the request rate of the cluster. The oldest first. A new period
/// begins at each start in `outages`, unless the failures have only just begun.
std::vector<FailedRequests> failures_in(const store::MetricsResult& ratios,
                                        const store::MetricsResult& rates, WallTime now,
                                        std::span<const WallTime> outages = {});

}  // namespace etcdmon::insight
