// insight/anomalies/page.hpp: what the API shows of the anomalies of a cluster.
#pragma once

#include <optional>
#include <string>

#include "base/clock.hpp"
#include "insight/anomalies/cluster_anomalies.hpp"

namespace etcdmon::insight {

/// The anomalies that were open at some time from `from` until `to`, and all series with their
/// state, as JSON.
std::string make_page(const ClusterAnomalies& anomalies, std::optional<WallTime> from,
                      std::optional<WallTime> to, WallTime now);

}  // namespace etcdmon::insight
