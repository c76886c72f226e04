// top/incident.hpp: the open incident of the cluster: its cause, the next step and its timeline.
#pragma once

#include <vector>

#include "top/cluster_data.hpp"
#include "top/row.hpp"
#include "top/size.hpp"

namespace etcdmon::top {

std::vector<Row> incident_page(const ClusterData& cluster, const Size& size);

}  // namespace etcdmon::top
