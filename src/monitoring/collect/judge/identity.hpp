// collect/judge/identity.hpp: which cluster answers under a name, and which ones did before.
//
// Revisions can be compared only within one cluster and its restores. If the endpoints lead to
// another cluster for a while, the first one is compared with its own last state when it returns.
#pragma once

#include <optional>
#include <vector>

#include "model/known_cluster.hpp"

namespace etcdmon::collect {

class ClusterIdentityMemory {
 public:
  using Displaced = model::KnownCluster::Displaced;
  /// What shows that a cluster with a new ID was restored.
  struct Origin {
    bool has_snapshot_data = false;
    bool is_own_restore = false;
  };

  ClusterIdentityMemory() = default;
  explicit ClusterIdentityMemory(const model::KnownCluster& known)
      : id_(known.id), members_(known.members), displaced_(known.displaced) {}

  /// none(): no majority has answered yet.
  ClusterId id() const { return id_; }
  const std::vector<Displaced>& displaced() const { return displaced_; }
  /// The cluster has neither a peer URL of its predecessor, nor any sign of a restore.
  bool is_stranger() const { return is_stranger_; }

  /// A majority of the cluster `id` has answered. Call replace() first if that is another one.
  void confirm(ClusterId id, const std::vector<model::MemberEntry>& members, WallTime now);
  /// The cluster `id` has taken the place of `last`. Returns its own last state if it is one that
  /// was displaced.
  std::optional<Displaced> replace(const Displaced& last, ClusterId id,
                                   const std::vector<model::MemberEntry>& members, Origin origin);

 private:
  ClusterId id_{};
  std::vector<model::MemberEntry> members_;
  std::vector<Displaced> displaced_;  ///< the oldest first
  bool is_stranger_ = false;
};

}  // namespace etcdmon::collect
