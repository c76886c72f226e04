// collect/rival_check.hpp: finds a second cluster that has the id of this one, and separate servers
// that answer with the id of one member.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "collect/member_watch.hpp"
#include "collect/member_watches.hpp"
#include "model/observation.hpp"

namespace etcdmon::collect {

/// What a server says about itself. What the monitor's user may not read is nullopt.
struct SelfReport {
  model::MemberEntry entry;  ///< from its own member list
  std::optional<std::int64_t> revision{};
  std::optional<std::uint64_t> raft_index{};
  std::string leader{};  ///< differs between clusters that have a single member
};

/// `other` was read at another address, after `before` and before `after`. True if one server
/// cannot have given all three reports, whatever was written in between.
bool is_another_server(const SelfReport& before, const SelfReport& other, const SelfReport& after);

/// The endpoints at which no member is watched, and which may lead to one that is.
std::vector<std::string> spare_endpoints(const model::MembershipFacts& list,
                                         const std::vector<model::EndpointFacts>& endpoints,
                                         const std::vector<std::string>& watched_urls);

/// Member id and cluster id follow from the peer URLs, so all servers that were first started with
/// etcd's defaults have the same ones. So have the copies of a data directory.
///
/// Costs nothing if each endpoint leads to another member. Each spare endpoint costs a connection
/// and eight small reads, and some more if it leads to another server.
Task<std::vector<model::RivalServer>> find_twins(std::vector<WatchPtr> watches,
                                                 model::MembershipFacts list,
                                                 std::vector<model::EndpointFacts> endpoints);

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
