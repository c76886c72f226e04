// repair/fact_collector.hpp: collects what decisions about repairs depend on, also over time.
#pragma once

#include <optional>
#include <vector>

#include "base/clock.hpp"
#include "model/cluster_view.hpp"
#include "repair/cluster_facts.hpp"
#include "repair/plan.hpp"
#include "repair/settings.hpp"
#include "repair/slow_leader.hpp"

namespace etcdmon::repair {

class FactCollector {
 public:
  /// `reads_disks`: the monitor reads the free space of the disks from node_exporter.
  void configure(bool reads_disks, SteadyTime now);
  /// To be called every few seconds.
  void add(const model::ClusterView& view, const Memory& memory, const MoveLeaderSettings& settings,
           SteadyTime now);
  /// Updates what has to survive a restart. True: `memory` has changed.
  bool update(Memory& memory, const model::ClusterView& view, const RemediationSettings& settings,
              WallTime now) const;
  /// Without `obstacles` and `paused`.
  ClusterFacts facts(const model::ClusterView& view, const Memory& memory,
                     const RemediationSettings& settings, Now now) const;

 private:
  SlowLeaderWatch slow_leader_{};
  std::vector<DiskSpace> disks_{};
  std::optional<SteadyTime> reads_disks_since_{};
};

}  // namespace etcdmon::repair
