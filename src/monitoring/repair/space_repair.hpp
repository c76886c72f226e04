// repair/space_repair.hpp: frees a full or nearly full database for an operator who waits for it.
#pragma once

#include <cstddef>
#include <cstdint>
#include <vector>

#include "async/task.hpp"
#include "base/clock.hpp"
#include "repair/changed_cluster.hpp"
#include "repair/decision.hpp"
#include "repair/fact_collector.hpp"
#include "repair/safety.hpp"

namespace etcdmon::repair {

/// What the operator is asked to confirm.
struct SpaceProposal {
  etcd::ClusterState state{};
  /// In their order. Empty: the database is not nearly full, or `objections` blocks a repair.
  std::vector<Plan> plans{};
  std::vector<Step> steps{};  ///< of all plans
  Objections objections{};

  /// nullptr: there is no such step.
  const Step* find(Step::Kind kind) const;
};

/// Has the decisions and the steps of a RepairLoop, but saves nothing: after an interruption, the
/// cluster shows what is left to do.
///
/// Threads:  the loop only.
/// Lifetime: the arguments of the constructor outlive it.
class SpaceRepair {
 public:
  /// `reads_disks`: see FactCollector::configure().
  SpaceRepair(ChangedCluster& cluster, const Clock& clock, bool reads_disks);

  /// Changes nothing.
  Task<SpaceProposal> propose();
  /// Accepts its risks. Requires that it has plans, and that nothing blocks them. It may be that of
  /// another SpaceRepair.
  void accept(SpaceProposal proposal);
  /// Runs at most one step of the accepted proposal. Returns kWait, kStep or, at last, kEnd.
  Task<Decision> advance();

 private:
  Task<ClusterFacts> read_facts();
  void begin_next_plan();
  /// Turns what a monitor would wait for, or ask about, into an end.
  Decision limit_to_consent(Decision decision, const ClusterFacts& facts) const;
  Task<> run_step(Step step, etcd::ClusterState state);

  ChangedCluster& cluster_;
  const Clock& clock_;
  RemediationSettings settings_;
  FactCollector collector_{};
  SpaceProposal accepted_{};
  std::size_t begun_ = 0;  ///< plans
  Memory memory_{};
  SteadyTime progress_{};
  SteadyTime settled_{};  ///< when the view shows the last step
};

}  // namespace etcdmon::repair
