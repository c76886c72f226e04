// base/cluster_flag.hpp: how a printed `ctl` command selects a cluster of the configuration.
#pragma once

#include <string>

#include "base/go_text.hpp"
#include "base/shell_word.hpp"

namespace etcdmon {

/// " --cluster=NAME". With a name such as "1" or "true", that would be etcdctl's switch.
inline std::string ctl_cluster_flag(const std::string& name) {
  return (parse_go_bool(name).has_value() ? " --cluster-name=" : " --cluster=") + shell_word(name);
}

}  // namespace etcdmon
