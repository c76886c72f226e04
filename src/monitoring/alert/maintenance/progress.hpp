// alert/maintenance/progress.hpp: follows planned work: which members were stopped, are back and
// have caught up, and whether the next one may be stopped now. Pure.
#pragma once

#include <chrono>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.hpp"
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

/// The members that are to be stopped, in the order of the work. `names`: names or ids; empty: all
/// members. Errors: kUnavailable: the members are not known yet; kInvalidArgument: no such member.
Result<std::vector<model::MaintainedMember>> choose_members(const model::ClusterView& view,
                                                            const std::vector<std::string>& names);

/// Updates the state of the members and `next`. Call it for each new view while the maintenance
/// runs. `other_work`: as for find_next_stop().
void follow(const model::ClusterView& view, std::string_view other_work,
            model::Maintenance& maintenance);

}  // namespace etcdmon::alert
