// top/last_hour.hpp: charts on one time axis: which members were up, who led, and the load.
#pragma once

#include <vector>

#include "top/cluster_data.hpp"
#include "top/row.hpp"
#include "top/size.hpp"
#include "top/state.hpp"

namespace etcdmon::top {

inline constexpr std::size_t kStrips = 4;

struct ChartPlan {
  std::size_t members = 0;       ///< rows for members
  std::size_t strips = 0;        ///< charts of load and latency, at most kStrips
  std::size_t strip_height = 1;  ///< rows of each, 1 or 2
};

/// The heading with the times, then the rows of the plan.
std::vector<Row> last_hour(const ClusterData& cluster, const ChartRange& range, const Size& size,
                           const ChartPlan& plan);

}  // namespace etcdmon::top
