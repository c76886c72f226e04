// ctl/undelete/cluster_checks.hpp: makes the plan of `undelete` by comparing a selection with the
// cluster. Only reads.
#pragma once

#include <string>
#include <vector>

#include "ctl/context/command_context.hpp"
#include "ctl/undelete/undelete_plan.hpp"

namespace etcdmon::ctl {

struct CheckedPlan {
  UndeletePlan plan{};
  /// The keys of the namespaces and definitions in the cluster that the writes rely on.
  std::vector<std::string> parents{};
};

/// Cost: the names of the selected keys; one request for each namespace, definition and volume;
/// for each resource its values, until one is encrypted like those to write.
/// Errors: kFailedPrecondition: the selected namespace is terminating; those of Kv.
Task<Result<CheckedPlan>> plan_undelete(CommandContext& context, const etcd::KeyLog& log,
                                        const Selection& selection);

/// Errors: kFailedPrecondition: one of them was deleted, or is terminating; those of Kv.
Task<Result<void>> check_parents(CommandContext& context, const std::vector<std::string>& parents);

}  // namespace etcdmon::ctl
