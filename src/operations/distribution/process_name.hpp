// distribution/process_name.hpp: the name of the process that runs etcd, for ps and pgrep.
#pragma once

#include <string_view>

#include "distribution/distribution.hpp"

namespace etcdmon::distribution {

inline std::string_view process_name(const Distribution& run_by) {
  return run_by.name == "k3s" ? "k3s-server" : "etcd";
}

}  // namespace etcdmon::distribution
