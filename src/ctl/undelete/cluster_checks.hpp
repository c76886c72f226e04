// ctl/undelete/cluster_checks.hpp: makes the plan of `undelete` by comparing a selection with the
// cluster. Only reads.
#pragma once

#include <span>
#include <string>
#include <vector>

#include "ctl/context/command_context.hpp"
#include "recovery/undo/database_room.hpp"

namespace etcdmon::ctl {

struct CheckedPlan {
  recovery::UndeletePlan plan{};
  etcd::ClusterState state{};  ///< empty if there is nothing to write
  recovery::DatabaseRoom room{};
  std::int64_t revision = 0;  ///< of the cluster, if it lacks room
};

/// `ctl`: the program with its flags, for the commands in the plan.
/// Cost: the names of the selected keys and their dependents, and the values in the range of those
/// that exist; one request for each namespace, definition and volume; for each resource its values,
/// until one is encrypted like those to write; all Services, if one is written; the status of each
/// member.
/// Errors: kFailedPrecondition: the selected namespace is terminating; those of Kv.
Task<Result<CheckedPlan>> plan_undelete(CommandContext& context,
                                        const recovery::KeyHistory& history,
                                        const recovery::Selection& selection,
                                        const std::string& ctl);

/// Those of `keys` that the cluster lacks. `keys`: sorted. Cost: their names. Errors: those of Kv.
Task<Result<std::vector<recovery::Candidate>>> find_missing_keys(
    CommandContext& context, const recovery::KubernetesRoots& roots,
    std::span<const recovery::Candidate> keys);

}  // namespace etcdmon::ctl
