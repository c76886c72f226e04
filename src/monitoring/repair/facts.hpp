// repair/facts.hpp: what the monitor's assessment of a cluster means for repairs. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "base/clock.hpp"
#include "etcd/cluster_state.hpp"
#include "model/cluster_view.hpp"
#include "repair/cluster_facts.hpp"

namespace etcdmon::repair {

/// The members as the monitor last saw them.
etcd::ClusterState state_of(const model::ClusterView& view);

/// Members before 3.6 report their quota only in their metrics.
void add_missing_quotas(etcd::ClusterState& state, const model::ClusterView& view);

/// Takes over the free space of the disks. Members whose node_exporter no longer responds keep
/// their last value, which is that of `saved` after a restart.
void update_disks(std::vector<DiskSpace>& disks, const std::vector<DiskSpace>& saved,
                  const model::ClusterView& view, SteadyTime now);

/// The members that do not answer the monitor, and are proven to be dead or lost by their peers.
std::vector<MemberId> find_down_members(const model::ClusterView& view);

/// What is wrong with the cluster besides a NOSPACE alarm, which other change is under way, and
/// what the monitor does not know.
Obstacles find_obstacles(const model::ClusterView& view, SteadyTime now);

/// The largest revision up to which a member has compacted its history; nullopt: unknown.
std::optional<std::int64_t> compacted_revision(const model::ClusterView& view);

}  // namespace etcdmon::repair
