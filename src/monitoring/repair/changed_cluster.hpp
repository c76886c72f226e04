// repair/changed_cluster.hpp: a cluster, as a monitor or a command that repairs it sees and changes
// it.
#pragma once

#include <chrono>
#include <cstdint>
#include <string>

#include "alert/cause/facts.hpp"
#include "async/task.hpp"
#include "base/result.hpp"
#include "etcd/cluster_state.hpp"
#include "model/cluster_view.hpp"
#include "repair/plan.hpp"

namespace etcdmon::repair {

/// Longer reads are blocked by a defragmentation.
inline constexpr std::chrono::seconds kMaxRead{2};

/// Threads: the loop only.
class ChangedCluster {
 public:
  virtual ~ChangedCluster() = default;

  /// The last assessment; null: there is none yet.
  virtual model::ClusterViewPtr view() const = 0;
  /// The live keys that fill the database, if any.
  virtual alert::Filling filling() const = 0;
  /// Asks all members now. Errors: a member does not answer reads within `patience`, as during a
  /// defragmentation.
  virtual Task<Result<etcd::ClusterState>> read_state(std::chrono::seconds patience) = 0;
  /// See repair::run_step().
  virtual Task<Result<void>> run_step(Step step, etcd::ClusterState state) = 0;
  /// Makes a backup before a step deletes the history, unless one has all data up to `revision`.
  /// Takes some minutes at most. Returns a sentence: which backup there is, or why there is none.
  virtual Task<std::string> back_up(std::int64_t revision) = 0;
};

}  // namespace etcdmon::repair
