// recovery/history/recent_start.hpp: finds the revision from which an undo has to read a cluster's
// history, so that its cost does not grow with all the writes before the accident.
#pragma once

#include <cstdint>

#include "recovery/detail/past_keys.hpp"
#include "recovery/history/key_scope.hpp"
#include "recovery/history/kubernetes_roots.hpp"

namespace etcdmon::recovery {

/// A revision before the deletions in `scope`, as far as PastKeys::find_quiet_revision() sees them.
/// At that revision, Kubernetes has not begun to delete the keys, their namespaces or their
/// definitions. It is `past.oldest()` if no later one is certain.
///
/// Errors: those of PastKeys.
Task<Result<std::int64_t>> find_recent_start(PastKeys& past, const KeyScope& scope,
                                             const KubernetesRoots& roots);

/// Whether the versions that `past` has collected show a cascade that may have begun before its
/// start.
bool starts_inside_cascade(const PastKeys& past, const KeyScope& scope,
                           const KubernetesRoots& roots);

}  // namespace etcdmon::recovery
