// recovery/notices/kubernetes_root.hpp: finds the prefix under which an API server stores objects.
#pragma once

#include <array>
#include <string>
#include <string_view>

#include "async/task.hpp"

namespace etcdmon::etcd {
class ClusterConnection;
}

namespace etcdmon::recovery {

/// The default of --etcd-prefix, and that of OpenShift.
inline constexpr auto kUsualRoots =
    std::to_array<std::string_view>({"/registry/", "/kubernetes.io/"});

/// "/registry/"; empty: there are no namespaces, or there are those of several Kubernetes clusters,
/// so that a name is ambiguous.
///
/// Without a usual root, it looks for the namespace `default` along the first key of at most 16
/// prefixes, which costs a walk over the member's index for each.
/// Errors: those of Kv::get.
Task<Result<std::string>> find_kubernetes_root(etcd::ClusterConnection& connection);

}  // namespace etcdmon::recovery
