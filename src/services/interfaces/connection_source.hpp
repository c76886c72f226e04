// interfaces/connection_source.hpp: the options with which a service connects to a cluster.
#pragma once

#include <string>

#include "base/result.hpp"
#include "etcd/cluster_connection.hpp"

namespace etcdmon::interfaces {

/// How to connect to the clusters. Threads: the loop only.
class ConnectionSource {
 public:
  virtual ~ConnectionSource() = default;

  /// Errors: kNotFound: there is no such cluster; kUnavailable: its members are not known yet;
  /// kInvalidArgument: an endpoint or a certificate is invalid.
  virtual Result<etcd::ClusterConnectionOptions> connection_options(
      const std::string& cluster) const = 0;
};

}  // namespace etcdmon::interfaces
