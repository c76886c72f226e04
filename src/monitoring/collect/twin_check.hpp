// collect/twin_check.hpp: finds separate servers that answer with the id of one member.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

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

}  // namespace etcdmon::collect
