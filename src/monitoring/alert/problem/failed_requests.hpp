// alert/problem/failed_requests.hpp: when the headline of a cluster says that requests are
// failing.
#pragma once

#include <string_view>
#include <vector>

#include "model/cluster_view.hpp"

namespace etcdmon::alert {

/// The rule that measures the share of requests that fail.
std::string_view error_ratio_rule();

/// The rule waits for minutes before it notifies, but a cluster is not healthy while the chart of
/// its failed requests is above the rule's limit. True: `alert` is of that rule, and its member is
/// above the limit now. False also while another alert may explain the failures.
bool requests_fail_now(const model::Alert& alert, const model::Observation& seen,
                       const std::vector<model::MemberView>& members,
                       const model::AlertList& alerts);

/// The same for any alert of the cluster, also if another problem explains the failures.
bool any_requests_fail_now(const model::ClusterView& cluster);

}  // namespace etcdmon::alert
