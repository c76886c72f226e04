// recovery/undo/cluster_checks.hpp: makes the plan of `undelete` by comparing a selection with the
// cluster. Only reads.
#pragma once

#include <span>
#include <string>
#include <vector>

#include "etcd/member_connections.hpp"
#include "recovery/undo/undelete_plan.hpp"

namespace etcdmon::recovery {

/// Cost: the names of the selected keys and their dependents, and the values in the range of those
/// that exist; one request for each namespace, definition and volume; for each resource its values,
/// until one is encrypted like those to write; all Services, if one is written.
/// Errors: kFailedPrecondition: the selected namespace is terminating; those of Kv.
Task<Result<UndeletePlan>> plan_undelete(etcd::MemberConnections& context,
                                         const KeyHistory& history, const Selection& selection);

/// Those of `keys` that the cluster lacks. `keys`: sorted. Cost: their names. Errors: those of Kv.
Task<Result<std::vector<Candidate>>> find_missing_keys(etcd::MemberConnections& context,
                                                       const KubernetesRoots& roots,
                                                       std::span<const Candidate> keys);

}  // namespace etcdmon::recovery
