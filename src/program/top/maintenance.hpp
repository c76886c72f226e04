// top/maintenance.hpp: planned work: whether the next member may be stopped, and the state of each.
#pragma once

#include <vector>

#include "top/cluster_data.hpp"
#include "top/row.hpp"
#include "top/size.hpp"

namespace etcdmon::top {

std::vector<Row> maintenance_page(const ClusterData& cluster, const Size& size);

}  // namespace etcdmon::top
