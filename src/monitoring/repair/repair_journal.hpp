// repair/repair_journal.hpp: changes the repairs of a cluster, and records and reports each change.
#pragma once

#include <string>
#include <string_view>
#include <utility>

#include "base/clock.hpp"
#include "base/result.hpp"
#include "etcd/cluster_state.hpp"
#include "repair/plan.hpp"
#include "repair/repair_lock.hpp"
#include "repair/repaired_cluster.hpp"
#include "repair/request.hpp"

namespace etcdmon::repair {

/// Threads:  the loop only.
/// Lifetime: the arguments of the constructor outlive it.
class RepairJournal {
 public:
  /// `lock`: nullptr: no other monitor may repair the cluster.
  RepairJournal(std::string name, RepairedCluster& cluster, const Clock& clock, RepairLock* lock)
      : name_(std::move(name)), cluster_(cluster), clock_(clock), lock_(lock) {}

  const Memory& memory() const { return memory_; }
  /// Call save() after a change.
  Memory& memory() { return memory_; }
  void save();

  /// After a restart. Errors: kDataLoss; the repairs have then ended.
  Result<void> restore(const std::string& saved);
  /// Takes over the repairs as the monitor with the lock has written them. Returns whether they
  /// have changed. Errors: as restore().
  Result<bool> adopt(const store::LockState& lock);
  /// Whether the other monitors have the newest repairs.
  bool is_shared() const { return is_shared_; }
  void set_shared(bool is_shared) { is_shared_ = is_shared; }

  void begin(Plan plan);
  void approve(const Request& approval);
  void end(Plan::State state, std::string result);
  /// Records who rejected the repair, and why. Call end_rejected() when no step runs.
  void reject(const Request& rejection);
  /// `what`: "Rejected".
  void end_rejected(std::string_view what);

  /// Ends the pauses after earlier repairs.
  void resume(const Request& request);

  /// `backup`: which backup there is before the history is deleted, or why there is none.
  void record_backup(std::string backup);

  /// `state` is the cluster before the step.
  void begin_step(Step step, const etcd::ClusterState& state);
  /// The step of begin_step() is not run.
  void cancel_step();
  void end_step(const Result<void>& done);
  /// Of a step during which the monitor was stopped. `plan` is the current one with the outcome.
  void record_outcome(Plan plan, const std::string& text);

  /// If the repair pauses, problems of the cluster are not its consequences. False: there was no
  /// silence.
  bool expire_silence();

  /// Time in which another monitor repairs the cluster is no pause of this one.
  void reset_pause() { progress_ = clock_.now().steady; }
  /// When the repair began or was restored, a step ended, or another monitor repaired the cluster.
  SteadyTime progress() const { return progress_; }
  SteadyTime last_step_ended() const { return step_ended_; }  ///< since the start

 private:
  void silence_consequences();

  std::string name_;
  RepairedCluster& cluster_;
  const Clock& clock_;
  RepairLock* lock_;
  Memory memory_{};
  std::string silence_{};  ///< of this monitor, for the current repair
  SteadyTime progress_{};
  SteadyTime step_ended_{};
  bool is_shared_ = true;
  std::string adopted_{};  ///< the record of another monitor that `memory_` equals; empty: none
};

}  // namespace etcdmon::repair
