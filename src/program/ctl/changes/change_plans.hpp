// ctl/changes/change_plans.hpp: how adding, removing or defragmenting members affects the quorum.
#pragma once

#include <string>
#include <vector>

#include "ctl/changes/confirmation.hpp"
#include "etcd/cluster_state.hpp"

namespace etcdmon::ctl {

ChangePlan plan_to_remove(const etcd::ClusterState& state, MemberId id);
ChangePlan plan_to_add(const etcd::ClusterState& state, const std::string& name, bool learner);
/// `order`: the members to defragment, one after the other.
ChangePlan plan_to_defragment(const etcd::ClusterState& state, const std::vector<MemberId>& order);

}  // namespace etcdmon::ctl
