// ctl/context/state_folder.hpp: where commands keep files between runs.
#pragma once

#include <cstdlib>
#include <filesystem>

namespace etcdmon::ctl {

/// It need not exist. Empty: the user has no home.
inline std::filesystem::path state_folder() {
  if (const char* const state = std::getenv("XDG_STATE_HOME"); state != nullptr && *state != '\0')
    return std::filesystem::path(state) / "etcd-monitor";
  const char* const home = std::getenv("HOME");
  if (home == nullptr || *home == '\0') return {};
  return std::filesystem::path(home) / ".local" / "state" / "etcd-monitor";
}

}  // namespace etcdmon::ctl
