// collect/rival_check.hpp: finds a second cluster that has the id of this one.
#pragma once

#include <string>
#include <vector>

#include "collect/member_watch.hpp"
#include "collect/member_watches.hpp"
#include "model/observation.hpp"

namespace etcdmon::collect {

/// The cluster id follows from the first members. So a host that starts without data, and with the
/// --initial-cluster that once created the cluster, founds a second one with the same id.
///
/// Costs nothing while only listed members answer and all of them have started. Otherwise, each
/// run sends a status request to each of unlisted_addresses(), and two reads to a server there.
/// A second cluster may also have the same member ids: see find_twins().
///
/// Threads: the loop only.
class RivalCheck {
 public:
  /// After the member list was read; `since`: when that began.
  Task<> run(std::vector<WatchPtr> watches, model::MembershipFacts list,
             std::vector<model::EndpointFacts> endpoints, SteadyTime since);

  const std::vector<model::RivalServer>& found() const { return found_; }

 private:
  std::vector<model::RivalServer> found_;
};

}  // namespace etcdmon::collect
