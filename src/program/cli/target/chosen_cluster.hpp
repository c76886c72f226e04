// cli/target/chosen_cluster.hpp: the cluster that a command works on, and how to change it.
#pragma once

#include <string>
#include <string_view>

#include "app/settings.hpp"
#include "base/result.hpp"
#include "etcd/cluster_connection.hpp"

namespace etcdmon::cli {

/// The cluster with this name; nullptr for the only one. Errors: kInvalidArgument.
Result<const app::ClusterSettings*> find_cluster(const app::Settings& settings,
                                                 const std::string* name);

/// The default of `data_dir` is wrong for most packages, so it says nothing about an installation.
inline bool is_data_dir_set(const app::ClusterSettings& cluster) {
  return cluster.data_dir != app::ClusterSettings().data_dir;
}

/// The privileged user, if one is configured, else the usual one. No user: no login.
etcd::Credentials root_login(const app::ClusterSettings& cluster);
/// The cluster with that login as its only one: some releases of etcd give their status only to
/// root.
app::ClusterSettings as_root(app::ClusterSettings cluster);

/// Logs in as the privileged user, if one is configured. Errors: unusable endpoints or TLS
/// settings.
Result<etcd::ClusterConnectionOptions> root_connection(const app::ClusterSettings& cluster);

}  // namespace etcdmon::cli
