#include "cli/target/chosen_cluster.hpp"

#include <cstdio>

#include "app/cluster_options.hpp"
#include "cli/target/target.hpp"

namespace etcdmon::cli {

Result<const app::ClusterSettings*> find_cluster(const app::Settings& settings,
                                                 const std::string* name) {
  ETCDMON_TRY(const auto index, select_cluster(settings, name));
  return &settings.clusters[index];
}

etcd::Credentials root_login(const app::ClusterSettings& cluster) {
  const auto& root = cluster.privileged;
  return root.user.empty() ? etcd::Credentials{cluster.user, cluster.password}
                           : etcd::Credentials{root.user, root.password};
}

app::ClusterSettings as_root(app::ClusterSettings cluster) {
  auto login = root_login(cluster);
  cluster.user = std::move(login.user);
  cluster.password = std::move(login.password);
  return cluster;
}

Result<etcd::ClusterConnectionOptions> root_connection(const app::ClusterSettings& cluster) {
  etcd::ClusterConnectionOptions options{.dial_timeout = cluster.dial_timeout};
  ETCDMON_TRY(options.endpoints, endpoints_of(cluster));
  if (options.endpoints.empty())
    return Error{ErrorCode::kInvalidArgument, "specify at least one member with --endpoints"};
  // Members may advertise https although only plain endpoints are configured.
  ETCDMON_TRY(options.tls, net::TlsContext::client(cluster.tls));
  if (const auto login = root_login(cluster); !login.user.empty())
    options.tokens = etcd::make_token_source(login);
  return options;
}

}  // namespace etcdmon::cli
