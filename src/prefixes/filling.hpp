// prefixes/filling.hpp: finds out which keys fill a database that is nearly full, so that no
// operator compacts and defragments in vain.
#pragma once

#include <optional>

#include "alert/advice/facts.hpp"
#include "alert/rules/prefix_growth.hpp"
#include "async/task.hpp"
#include "model/cluster_view.hpp"
#include "prefixes/stored_data.hpp"

namespace etcdmon::prefixes {

/// Whether the database is nearly full, and a defragmentation would free little.
bool may_be_filled_by_keys(const model::ClusterView& view);
/// The same, or the database is full.
bool needs_filling(const model::ClusterView& view);

/// nullopt: a compaction would free space, since the keys are much smaller than the `in_use` bytes.
std::optional<alert::Filling> describe_filling(const LargestPrefix& found, std::uint64_t in_use);

/// Where most of the last writes went, if old revisions fill the database.
alert::Filling describe_last_writes(const alert::RapidGrowth& writes);

/// Sends some small reads to a member. nullopt: the keys cannot be read, or have many writers.
Task<std::optional<alert::Filling>> find_filling(etcd::ClusterConnection& connection,
                                                 model::ClusterViewPtr view);

}  // namespace etcdmon::prefixes
