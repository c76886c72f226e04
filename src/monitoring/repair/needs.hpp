// repair/needs.hpp: decides which repairs a cluster needs. Pure.
#pragma once

#include <cstdint>
#include <vector>

#include "alert/cause/space_plan.hpp"
#include "repair/cluster_facts.hpp"
#include "repair/plan.hpp"
#include "repair/settings.hpp"

namespace etcdmon::repair {

/// The repairs that would help and that `settings.repairs` allows, the most urgent first.
std::vector<Plan> needed_repairs(const RemediationSettings& settings, const ClusterFacts& facts);

alert::SpaceFacts space_facts_of(const ClusterFacts& facts);
/// What is left to do about a full database: the same plan as in the next step of its alert.
/// `has_compacted`: the repair has done that, which also brings the sizes up to date.
alert::SpacePlan space_plan_of(const ClusterFacts& facts, bool has_compacted = false);

/// Free space and the speed of disks change all the time, so a repair that was found necessary
/// stays so for longer. Otherwise, proposals would come and go.
RemediationSettings with_margin(RemediationSettings settings);

/// Whether this member may take over from a slow leader.
bool is_faster_leader(const MoveLeaderSettings& settings, const ClusterFacts& facts, MemberId id);
std::int64_t free_percent(const etcd::MemberState& member);
bool is_worth_defragmenting(const DefragmentSettings& settings, const etcd::MemberState& member);

}  // namespace etcdmon::repair
