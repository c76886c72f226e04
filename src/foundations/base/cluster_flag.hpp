// base/cluster_flag.hpp: how a printed `ctl` command selects a cluster of the configuration.
#pragma once

#include <string>

#include "base/go_text.hpp"
#include "base/shell_word.hpp"

namespace etcdmon {

/// With a name such as "1" or "true", --cluster would be etcdctl's switch.
inline const char* ctl_cluster_flag_name(const std::string& name) {
  return parse_go_bool(name).has_value() ? "cluster-name" : "cluster";
}

/// " --cluster=NAME"
inline std::string ctl_cluster_flag(const std::string& name) {
  return std::string(" --") + ctl_cluster_flag_name(name) + '=' + shell_word(name);
}

}  // namespace etcdmon
