// app/daemon/overload.hpp: says how much less often an overloaded monitor checks its clusters.
#pragma once

#include <vector>

#include "alert/rules/rule_input.hpp"
#include "collect/pace.hpp"

namespace etcdmon::app {

/// The findings of MonitorOverloaded.
std::vector<alert::Finding> overload_findings(const collect::Pace& pace,
                                              const collect::MonitoringOptions& configured);

}  // namespace etcdmon::app
