// backup/histories.hpp: tells the clusters in one folder apart. Pure.
#pragma once

#include <vector>

#include "backup/catalogue.hpp"

namespace etcdmon::backup {

struct Histories {
  std::vector<History> all{};  ///< the oldest first
  bool is_ambiguous = false;   ///< two of them ran at the same time, and neither is foreign
};

/// Files without a cluster ID belong to none of them.
Histories find_histories(const StoredFiles& files, const ClusterIdentity& cluster);

}  // namespace etcdmon::backup
