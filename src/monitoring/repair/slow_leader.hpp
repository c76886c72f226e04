// repair/slow_leader.hpp: finds out whether another member would be a faster leader. Pure.
#pragma once

#include <cstdint>
#include <deque>
#include <optional>
#include <vector>

#include "base/clock.hpp"
#include "model/cluster_view.hpp"
#include "repair/cluster_facts.hpp"
#include "repair/plan.hpp"

namespace etcdmon::repair {

/// Compares how long the leader and the other voters take to sync their logs, over some minutes.
/// That shows a slow disk and a lack of CPU. The leader syncs every write, so it slows all of them;
/// one slow follower slows none.
class SlowLeaderWatch {
 public:
  /// To be called every few seconds. Comparisons that are older than `window` are forgotten.
  void add(const model::ClusterView& view, Duration window, SteadyTime now);

  /// The voters that were faster than the leader, and never much slower. Time without
  /// measurements, or with another leader, counts as time in which they were not faster.
  std::vector<FasterMember> faster_members() const;
  /// Whether the members have been compared for a whole `window` since the start of the monitor.
  bool is_complete(SteadyTime now) const { return began_ && now - *began_ >= window_; }

 private:
  struct Comparison {
    MemberId member{};
    double leader_sync = 0;  ///< seconds
    double sync = 0;
  };
  struct Measurement {
    SteadyTime at{};
    MemberId leader{};  ///< none(): unknown
    std::vector<Comparison> others{};
  };

  Duration window_{};
  std::optional<SteadyTime> began_{};  ///< when add() was first called
  std::deque<Measurement> measurements_;
};

/// Leadership does not return to a member that a repair moved it off within the last day, because
/// that member was slow.
void exclude_former_leaders(std::vector<FasterMember>& members, const Memory& memory, WallTime now);

}  // namespace etcdmon::repair
