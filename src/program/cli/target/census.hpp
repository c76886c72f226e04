// cli/target/census.hpp: the members of a cluster, for the commands that do not read other hosts.
#pragma once

#include <span>
#include <string>
#include <vector>

#include "app/settings.hpp"
#include "cli/command/options.hpp"
#include "startup/facts.hpp"

namespace etcdmon::cli {

/// A voter in the member list. An address that belongs to no member is never one of these.
struct CountedMember {
  std::string name{};
  std::string url{};      ///< where it has answered; empty: it was not reached
  bool is_given = false;  ///< it has answered at one of the user's endpoints

  bool operator==(const CountedMember&) const = default;
};

/// The voters that the sites list on their client ports. A member counts as reached only if it has
/// answered with its own id, and the first such site has its URL. Empty: there is no list, or
/// several clusters answer. `given`: the URLs of the user's endpoints.
std::vector<CountedMember> count_members(std::span<const startup::Site> sites, const Words& given);

/// Takes the census of `check --hosts` without ssh, and counts its members. Blocks.
std::vector<CountedMember> take_census(const app::ClusterSettings& cluster);

/// If the user has named no endpoint and the member on this machine is down: the client URLs of the
/// other members that answer. Otherwise none. Blocks.
Words endpoints_beside_default(const StartUp& start);

/// Errors: one of the endpoints is etcd's peer port; the message has the client URLs. Blocks.
Result<void> reject_peer_ports(const app::ClusterSettings& cluster);

}  // namespace etcdmon::cli
