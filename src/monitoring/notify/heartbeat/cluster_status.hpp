// notify/heartbeat/cluster_status.hpp: what the heartbeat reports about each cluster.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/clock.hpp"
#include "model/cluster_view.hpp"

namespace etcdmon::notify {

struct ClusterStatus {
  enum class State : std::uint8_t {
    kHealthy,
    kUnhealthy,
    kUnknown,    ///< no member answers
    kUnwatched,  ///< the monitor has stopped to check the cluster
  };
  std::string cluster;
  State state = State::kHealthy;
  std::string
      at_fault{};     ///< if no member answers: "cluster" or "monitor", as far as one can print
  std::string why{};  ///< unless it is healthy
};
/// "healthy", "unhealthy", "unknown", "unwatched".
std::string_view name_of(ClusterStatus::State state);

/// No member of any cluster answers.
bool all_unknown(const std::vector<ClusterStatus>& clusters);

/// Derives the status from the views. A cluster is watched as long as new checks complete, whatever
/// their result.
///
/// Threads: the loop only.
class ClusterStatusTracker {
 public:
  /// One status for each name. `views` are in the same order; null or version 0: there is none yet.
  /// `interval` is the time between two checks.
  std::vector<ClusterStatus> update(const std::vector<std::string>& names,
                                    const std::vector<model::ClusterViewPtr>& views,
                                    Duration interval, SteadyTime now);
  void forget(const std::string& cluster) { progress_.erase(cluster); }

 private:
  struct Progress {
    std::uint64_t rounds = 0;
    std::optional<SteadyTime> health_check;
    SteadyTime changed_at;
  };

  std::map<std::string, Progress> progress_;  ///< by cluster
};

}  // namespace etcdmon::notify
