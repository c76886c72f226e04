// ctl/context/state_folder.hpp: where commands keep files between runs.
#pragma once

#include <filesystem>

#include "os/paths.hpp"
#include "os/process.hpp"

namespace etcdmon::ctl {

/// It need not exist. Empty: the user has no home.
inline std::filesystem::path state_folder() {
  const auto state = os::state_directory(&os::variable);
  return state.empty() ? state : state / "etcd-monitor";
}

}  // namespace etcdmon::ctl
