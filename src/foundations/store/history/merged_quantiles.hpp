// store/history/merged_quantiles.hpp: the quantiles of long intervals, for all history backends.
#pragma once

#include <optional>
#include <vector>

#include "store/history/buckets.hpp"
#include "store/history/duration_sums.hpp"

namespace etcdmon::store {

/// The quantile over an interval cannot be calculated from those of its parts: it needs the counts
/// of durations, which are stored by minute. nullopt: the metric is not a quantile, or the step is
/// too short.
std::optional<model::QuantileOf> merged_quantile(model::Metric metric, EpochMs step);

/// Replaces the average of each point with the quantile of its interval, where `sums` has one.
void set_quantiles(std::vector<MetricsPoint>& points, const DurationSums& sums,
                   const model::QuantileOf& quantile);

/// The quantile of the cluster is that of its slowest member, so a query for it reads all members.
bool is_series_needed(const MetricsQuery& range, EpochMs step, MemberId member);

/// Takes the needed series by member id. Sets the quantiles of the cluster, and removes the series
/// that were only read for them.
void finish_series(const MetricsQuery& range, EpochMs step, std::vector<MetricsSeries>& series);

}  // namespace etcdmon::store
