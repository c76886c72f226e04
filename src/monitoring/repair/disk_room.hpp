// repair/disk_room.hpp: decides whether the disks have room for a defragmentation. Pure.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "repair/cluster_facts.hpp"
#include "repair/plan.hpp"

namespace etcdmon::repair {

/// Remembers whether the defragmentation of a member failed. Ignores other steps.
void remember_outcome(Memory& memory, const StepRecord& record);

/// Forgets failures of members that an operator has defragmented since then. True: `memory` has
/// changed.
bool forget_settled_failures(Memory& memory, const etcd::ClusterState& state);

/// Remembers the free space of the disks if it has changed much. True: `memory` has changed.
bool remember_disks(Memory& memory, const std::vector<DiskSpace>& disks);

/// Why the disk of this member has no room for its defragmentation. nullopt: it has room, or its
/// free space is unknown. A compaction before it makes the data smaller by an unknown amount, so
/// only the margin is needed until then.
std::optional<Obstacle> find_missing_room(const ClusterFacts& facts,
                                          const etcd::MemberState& member, bool is_compacted_first);

/// Why a defragmentation of this member may be one without room, if its free space is unknown: the
/// last one failed. Empty: nothing is known against it.
std::string find_doubtful_room(const Memory& memory, const ClusterFacts& facts,
                               const etcd::MemberState& member);

/// A sentence about the members whose free space is unknown. Empty: there are none.
std::string describe_unknown_room(const ClusterFacts& facts, const std::vector<MemberId>& members);

}  // namespace etcdmon::repair
