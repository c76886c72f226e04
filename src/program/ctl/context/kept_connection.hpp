// ctl/context/kept_connection.hpp: the connection of the last command, for the next one.
#pragma once

#include <chrono>
#include <memory>
#include <string>

#include "ctl/context/connection_flags.hpp"
#include "etcd/cluster_connection.hpp"

namespace etcdmon::ctl {

struct KeptConnection {
  /// The loop does not run between commands, so a connection that was idle for longer may be
  /// broken.
  static constexpr std::chrono::seconds kMaxIdle{1};

  std::string flags{};  ///< the global flags, which determine the connection
  ClusterTarget target{};
  std::unique_ptr<etcd::ClusterConnection> cluster{};  ///< nullptr: there is none
  std::chrono::steady_clock::time_point unused_since{};

  bool fits(const std::string& wanted) const {
    return cluster && flags == wanted && std::chrono::steady_clock::now() - unused_since < kMaxIdle;
  }
};

}  // namespace etcdmon::ctl
