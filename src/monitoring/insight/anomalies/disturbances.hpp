// insight/anomalies/disturbances.hpp: times in which the values of a cluster prove nothing.
#pragma once

#include <map>
#include <optional>

#include "base/clock.hpp"
#include "model/cluster_view.hpp"

namespace etcdmon::insight {

/// Restarts, defragmentations and benchmarks change the values of all members. Rates and quantiles
/// cover up to ten minutes, so they are disturbed for as long afterwards.
class Disturbances {
 public:
  /// Each published view. The first one after the start of the monitor counts as a disturbance,
  /// because there are no rates yet.
  void add(const model::ClusterView& view, bool is_benchmarked);

  /// `member` none(): the values of the whole cluster.
  bool affect(MemberId member, SteadyTime now) const;

 private:
  struct Member {
    std::optional<double> process_start{};  ///< unix seconds
    bool is_up = true;
    SteadyTime until{};
  };

  std::optional<SteadyTime> until_;  ///< of the whole cluster
  std::map<MemberId, Member> members_;
};

}  // namespace etcdmon::insight
