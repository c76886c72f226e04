// alert/problem/maintenance/next_stop.hpp: decides whether the next member of a maintenance may be
// stopped now. Pure.
#pragma once

#include <span>
#include <string_view>

#include "model/cluster_view.hpp"
#include "model/maintenance.hpp"

namespace etcdmon::alert {

/// Whether the member answers, has a leader, and lacks at most a few entries. `index`: in
/// Assessment::members.
bool has_caught_up(const model::ClusterView& view, std::size_t index);

/// `members`: those of the maintenance, in the order of the work, with their present states.
/// `other_work`: what else changes the cluster now: "a repair runs"; empty: nothing.
model::NextStop find_next_stop(const model::ClusterView& view,
                               std::span<const model::MaintainedMember> members,
                               std::string_view other_work);

}  // namespace etcdmon::alert
