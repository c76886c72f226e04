// cli/cluster/member_clusters.hpp: finds other clusters at the addresses of the one that `member`
// changes.
#pragma once

#include <string>
#include <vector>

#include "etcd/cluster_state.hpp"
#include "etcd/member_connections.hpp"
#include "net/resolver.hpp"
#include "net/tls.hpp"

namespace etcdmon::cli {

/// A server with another cluster id.
struct ForeignServer {
  std::string url{};  ///< a client URL or a peer URL
  ClusterId cluster{};
  bool has_served = false;  ///< it has been part of a quorum
};

/// Asks the endpoints, the members, and the peer ports of the members that are down or about to
/// join at `joining_urls`. Takes two seconds at most.
Task<std::vector<ForeignServer>> find_foreign_servers(etcd::MemberConnections& connections,
                                                      net::Resolver& resolver, net::TlsOptions tls,
                                                      etcd::ClusterState state,
                                                      std::vector<std::string> joining_urls);

/// Empty: there is none.
std::string warning_about(const std::vector<ForeignServer>& servers, ClusterId changed);
/// A new member needs an empty data directory, so it must not be one that serves another cluster.
/// Empty: it is not.
std::string refusal_to_join(const std::vector<ForeignServer>& servers,
                            const std::vector<std::string>& joining_urls);

}  // namespace etcdmon::cli
