// recovery/undo/database_room.hpp: whether the writes of `undelete` fit below the quota. Pure.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <vector>

#include "etcd/cluster_state.hpp"
#include "recovery/undo/undelete_plan.hpp"

namespace etcdmon::recovery {

/// An upper estimate of how much a database file grows, in bytes. It does not count on free pages,
/// since they may be too scattered for the values.
std::int64_t database_growth(std::span<const PlannedWrite> writes);

struct DatabaseRoom {
  std::string shortage{};              ///< why nothing may be written; empty: no known reason
  std::string danger{};                ///< the writes do not fit if an unknown quota is the default
  std::vector<std::string> unknown{};  ///< a note for each member that could not be checked
  bool needs_compaction = false;       ///< a defragmentation alone may not free enough
};

/// One member that exceeds its quota stops the writes of the whole cluster.
DatabaseRoom judge_room(const etcd::ClusterState& state, std::int64_t growth);

/// For people. `revision`: up to which the history can be compacted; 0: there is nothing to
/// compact.
std::vector<std::string> steps_to_make_room(const etcd::ClusterState& state,
                                            const DatabaseRoom& room,
                                            const PrintedCommands& commands, std::int64_t revision);

}  // namespace etcdmon::recovery
