// cli/target/authentication.hpp: asks a cluster whether it requires a login.
#pragma once

#include <optional>

#include "app/settings.hpp"
#include "model/cluster_view.hpp"

namespace etcdmon::cli {

/// nullopt: no member has answered. Blocks. It costs at most one login, which etcd logs as failed
/// if authentication is enabled and the settings have only a client certificate.
std::optional<bool> is_authentication_enabled(const app::ClusterSettings& cluster,
                                              const model::ClusterView& view, Duration timeout);

}  // namespace etcdmon::cli
