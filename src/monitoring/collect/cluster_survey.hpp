// collect/cluster_survey.hpp: what each cluster holds, where several answer at the addresses of
// one.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "collect/member_watches.hpp"
#include "model/observation.hpp"

namespace etcdmon::collect {

/// An address of each cluster that has answered, preferably one that still does. Empty unless a
/// cluster other than that of `list` has answered.
std::map<ClusterId, std::string> addresses_of_clusters(
    const model::MembershipFacts& list, const std::vector<const model::MemberFacts*>& watched,
    const std::vector<model::EndpointFacts>& endpoints);

/// How long a count is reused. etcd walks its index in memory to count, so the pause grows with the
/// number of keys.
Duration pause_after_count(const Result<std::int64_t>& keys);

/// Costs nothing while only one cluster answers. Otherwise, it asks one member of each cluster for
/// its status, its member list and the number of its keys, twice a minute at most. None of these
/// requests needs a quorum or reads a value.
///
/// Threads: the loop only.
class ClusterSurvey {
 public:
  /// `addresses`: see addresses_of_clusters().
  bool is_due(const std::map<ClusterId, std::string>& addresses, SteadyTime now) const;
  /// `watch` only opens the connections.
  Task<> run(WatchPtr watch, std::map<ClusterId, std::string> addresses);

  const std::vector<model::AnsweringCluster>& found() const { return found_; }

 private:
  struct Count {
    std::optional<std::int64_t> keys;
    SteadyTime valid_until;
  };

  Task<> ask(etcd::Client& client, model::AnsweringCluster& cluster);

  std::vector<model::AnsweringCluster> found_;
  std::map<ClusterId, Count> counts_;
  SteadyTime ran_at_{};
  bool running_ = false;
};

}  // namespace etcdmon::collect
