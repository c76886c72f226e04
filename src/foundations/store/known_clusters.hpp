// store/known_clusters.hpp: the last known members and revision of each cluster, in state.db.
#pragma once

#include <map>
#include <string>

#include "model/known_cluster.hpp"
#include "store/state_store.hpp"

namespace etcdmon::store {

using KnownClusters = std::map<std::string, model::KnownCluster>;  ///< by name

Change save_known_cluster(const std::string& name, const model::KnownCluster& cluster);
/// Ignores damaged records, since the members can be found again. Blocks. Errors: those of load().
Result<KnownClusters> load_known_clusters(StateStore& store);
/// For commands: reads the file without changing it, whether a monitor uses it or not. Empty if it
/// cannot be read.
KnownClusters read_known_clusters(const std::string& state_path);

}  // namespace etcdmon::store
