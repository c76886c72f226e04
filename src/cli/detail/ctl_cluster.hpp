// cli/detail/ctl_cluster.hpp: lets `ctl` use a cluster of the configuration.
#pragma once

#include <string>
#include <vector>

#include "base/result.hpp"
#include "config/loader.hpp"

namespace etcdmon::cli {

/// What `ctl` runs with.
struct CtlCall {
  std::vector<std::string> arguments;
  config::Environment environment;
};

/// Removes --config and --cluster-name from the arguments. If one is given, the cluster's
/// endpoints, TLS files and login replace the ETCDCTL_* variables for them; flags still override
/// them. Errors: kInvalidArgument.
Result<CtlCall> with_configured_cluster(CtlCall call, const config::ReadFile& read_file);

}  // namespace etcdmon::cli
