// alert/problem/maintenance/progress.hpp: follows planned work: which members were stopped, are
// back and have caught up. Pure.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "base/result.hpp"
#include "model/cluster_view.hpp"
#include "model/maintenance.hpp"

namespace etcdmon::alert {

/// The members that are to be stopped, in the order of the work. `names`: names or ids; empty: all
/// members. Errors: kUnavailable: the members are not known yet; kInvalidArgument: no such member.
Result<std::vector<model::MaintainedMember>> choose_members(const model::ClusterView& view,
                                                            const std::vector<std::string>& names);

/// Updates the state of the members and `next`. Call it for each new view while the maintenance
/// runs. `other_work`: as for find_next_stop().
void follow(const model::ClusterView& view, std::string_view other_work,
            model::Maintenance& maintenance);

}  // namespace etcdmon::alert
