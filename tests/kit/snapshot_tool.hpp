// kit/snapshot_tool.hpp: finds the program of etcd that reads snapshot files.
#pragma once

#include <filesystem>
#include <string>

#include "kit/etcd_cluster.hpp"

namespace etcdmon::kit {

/// From 3.6 on, only etcdutl has `snapshot status`.
inline std::string snapshot_tool(const EtcdVersion& version) {
  if (!version.at_least(3, 6)) return version.etcdctl;
  return std::filesystem::path(version.etcdctl).replace_filename("etcdutl").string();
}

}  // namespace etcdmon::kit
