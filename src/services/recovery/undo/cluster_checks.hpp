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

/// Those of `keys` that the cluster has with another value, or as another Kubernetes object.
/// `keys`: sorted. Cost: the values in their range. Errors: those of Kv.
Task<Result<std::vector<std::string_view>>> find_recreated_keys(etcd::MemberConnections& context,
                                                                const KubernetesRoots& roots,
                                                                std::span<const Candidate> keys);

/// The sorted keys of those objects in `gone` whose owner has got another object of the same
/// resource after the revision `since`, which `plan` has not written. Cost: the values of those
/// resources in their namespaces. Errors: those of Kv.
Task<Result<std::vector<std::string_view>>> find_superseded(
    etcd::MemberConnections& context, const UndeletePlan& plan,
    std::span<const PlannedWrite* const> gone, std::int64_t since);

}  // namespace etcdmon::recovery
