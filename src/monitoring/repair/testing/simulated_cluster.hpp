// repair/testing/simulated_cluster.hpp: an etcd cluster in memory, which notices every harmful
// step.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "base/clock.hpp"
#include "etcd/cluster_state.hpp"
#include "model/cluster_view.hpp"
#include "repair/plan.hpp"
#include "repair/settings.hpp"

namespace etcdmon::repair::test {

class ManualClock final : public Clock {
 public:
  ManualClock();

  Now now() const override { return now_; }
  void advance(Duration duration);

 private:
  Now now_;
};

/// Steps take their time, and are completed whether or not the monitor still waits for them.
class SimulatedCluster {
 public:
  /// A cluster that needs this repair, and no other one of settings_for().
  explicit SimulatedCluster(Kind need);
  /// Allow only this repair, without an approval.
  static RemediationSettings settings_for(Kind need);

  const ManualClock& clock() const { return clock_; }
  void advance(Duration duration);

  void begin(const Step& step);
  bool is_changing() const { return !changes_.empty(); }
  /// A member that does not answer reads, because it is being defragmented; nullptr: none.
  const etcd::MemberState* blocked_member() const;
  const etcd::ClusterState& state() const { return state_; }
  /// For faults, and for the work of operators.
  etcd::ClusterState& state() { return state_; }
  model::ClusterViewPtr view() const;
  /// Adds to each view what state() cannot express.
  std::function<void(model::ClusterView&)> adjust_view = [](model::ClusterView&) {};

  /// Everything that a repair changes, in one line.
  std::string summary() const;
  /// What steps did that they must never do.
  const std::vector<std::string>& harms() const { return harms_; }
  /// All steps so far.
  const std::vector<Step>& steps() const { return steps_; }

 private:
  struct Change {
    Step step;
    SteadyTime done;
  };

  bool is_blocked(MemberId id) const;
  void check(const Step& step);
  void check_defragmentation(const etcd::MemberState& member);
  void complete(const Step& step);

  ManualClock clock_;
  etcd::ClusterState state_;
  bool has_slow_leader_;
  std::int64_t compacted_ = 0;  ///< revision
  SteadyTime last_election_{};
  std::vector<Change> changes_;
  std::vector<Step> steps_;
  std::vector<std::string> harms_;
};

}  // namespace etcdmon::repair::test
