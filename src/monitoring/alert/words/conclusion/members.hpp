// alert/words/conclusion/members.hpp: the displayed state of each member, and its exceeded limits.
// Pure.
#pragma once

#include <span>
#include <vector>

#include "alert/problem/problem.hpp"
#include "alert/rules/metric_limits.hpp"
#include "model/cluster_view.hpp"

namespace etcdmon::alert {

/// In the order of the view's members. `of_alerts`: see problems_of_alerts().
std::vector<model::MemberDisplay> member_displays(const model::ClusterView& view,
                                                  std::span<const Problem> of_alerts,
                                                  std::span<const MetricLimit> limits);

/// Limits apply to single members, so a total counts only if one of `members` exceeds its limit
/// too.
model::ExceededLimits exceeded_by_cluster(const model::ClusterView& view,
                                          std::span<const model::MemberDisplay> members,
                                          std::span<const MetricLimit> limits);

}  // namespace etcdmon::alert
