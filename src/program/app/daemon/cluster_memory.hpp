// app/daemon/cluster_memory.hpp: decides when the members and the revision of a cluster are saved.
#pragma once

#include <map>
#include <optional>
#include <string>

#include "model/cluster_view.hpp"
#include "model/known_cluster.hpp"
#include "store/state_store.hpp"

namespace etcdmon::app {

/// Threads: one owner.
class ClusterMemory {
 public:
  /// The change of state.db: at once for other members or addresses, else every five minutes if the
  /// revision has changed.
  std::optional<store::Change> update(const model::ClusterView& view);
  /// When the monitor stops, so that it notices a rollback of the last minutes too.
  std::optional<store::Change> finish(const model::ClusterView& view);
  void forget(const std::string& cluster) { saved_.erase(cluster); }

 private:
  struct Saved {
    model::KnownCluster cluster;
    SteadyTime at;
    std::optional<SteadyTime> health_check;  ///< the last one that was looked at
  };

  std::optional<store::Change> save(const model::ClusterView& view, Duration revision_every);

  std::map<std::string, Saved> saved_;
};

}  // namespace etcdmon::app
