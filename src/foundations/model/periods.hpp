// model/periods.hpp: the time that rates and quantiles cover in each output.
#pragma once

#include <cstdint>
#include <optional>
#include <span>

#include "model/cluster_view.hpp"

namespace etcdmon::model {

enum class Period : std::uint8_t {
  /// For rules and anomaly baselines: five minutes.
  /// Probes cover ten minutes, and the medians of requests and probes one.
  kRules,
  /// For people and the API: see now_windows(). Counts what clients experience.
  kNow,
  /// For the history: as kNow, over one scrape interval.
  kLastInterval,
};

/// Three scrape intervals for rates, and six for quantiles. Probes are rare, so they get at least a
/// minute.
NowWindows now_windows(Duration scrape_interval);

/// Only kRules has rates of a member that is down, latencies of requests that fail, and those of
/// probes over a lossy link.
std::optional<double> value_in(Period period, const MemberView& member, Metric metric);
MetricValues values_in(Period period, const MemberView& member);

/// The cluster's value: see MetricTotal.
std::optional<double> total_in(Period period, std::span<const MemberView> members, Metric metric);
MetricValues totals_in(Period period, const ClusterView& view);

}  // namespace etcdmon::model
