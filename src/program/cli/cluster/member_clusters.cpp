#include "cli/cluster/member_clusters.hpp"

#include <algorithm>
#include <set>
#include <utility>

#include <fmt/format.h>

#include "async/when_all.hpp"
#include "base/printable_text.hpp"
#include "collect/peer_diagnosis.hpp"
#include "etcd/maintenance.hpp"
#include "model/texts.hpp"
#include "wire/rpc.pb.h"

namespace etcdmon::cli {

namespace {

constexpr std::chrono::seconds kForeignServerTimeout{2};

Task<ForeignServer> identify_client_port(etcd::MemberConnections& connections, std::string url,
                                         Deadline deadline) {
  ForeignServer server{.url = std::move(url), .has_served = true};
  const auto connection = connections.connect_to_member(server.url);
  if (!connection) co_return server;
  etcd::Maintenance maintenance(**connection);
  const auto status = co_await maintenance.status(deadline);
  if (status) server.cluster = ClusterId{status->header().cluster_id()};
  co_return server;
}

Task<ForeignServer> identify_peer_port(net::Resolver& resolver, std::string url,
                                       net::TlsOptions tls, Deadline deadline) {
  const auto answer = co_await collect::ask_peer_port(resolver, url, std::move(tls), deadline);
  const auto* const own = collect::own_entry(answer);
  co_return ForeignServer{.url = std::move(url),
                          .cluster = answer.cluster,
                          .has_served = own != nullptr && !own->client_urls.empty()};
}

}  // namespace

Task<std::vector<ForeignServer>> find_foreign_servers(etcd::MemberConnections& connections,
                                                      net::Resolver& resolver, net::TlsOptions tls,
                                                      etcd::ClusterState state,
                                                      std::vector<std::string> joining_urls) {
  const auto& endpoints = connections.endpoint_names();
  std::set<std::string> client_urls(endpoints.begin(), endpoints.end());
  std::set<std::string> peer_urls(joining_urls.begin(), joining_urls.end());
  for (const auto& member : state.members) {
    // Member ids follow from the peer URLs, so a server of another cluster may count as up.
    if (member.up)
      client_urls.insert(member.endpoint);
    else if (!member.peer_urls.empty())
      peer_urls.insert(member.peer_urls.front());
  }
  const auto deadline = std::chrono::steady_clock::now() + kForeignServerTimeout;
  std::vector<Task<ForeignServer>> requests;
  for (const auto& url : client_urls)
    requests.push_back(identify_client_port(connections, url, deadline));
  for (const auto& url : peer_urls) {
    if (!endpoints.empty() && collect::leads_to_peer(url, endpoints.front()))
      requests.push_back(identify_peer_port(resolver, url, tls, deadline));
  }
  auto servers = co_await async::when_all(std::move(requests));
  std::erase_if(servers, [&state](const ForeignServer& server) {
    return server.cluster.none() || server.cluster == state.id;
  });
  co_return servers;
}

std::string warning_about(const std::vector<ForeignServer>& servers, ClusterId changed) {
  if (servers.empty()) return {};
  std::vector<std::string> places;
  for (const auto& server : servers)
    places.push_back(fmt::format("{} (cluster {})", server.url, to_hex(server.cluster)));
  return printable_line(fmt::format(
      "another cluster responds at {}. This command changes cluster {}, which may not be the one "
      "with your data: compare them with `etcd-monitor check` first",
      model::join_names(places), to_hex(changed)));
}

std::string refusal_to_join(const std::vector<ForeignServer>& servers,
                            const std::vector<std::string>& joining_urls) {
  for (const auto& server : servers) {
    if (!server.has_served || std::ranges::count(joining_urls, server.url) == 0) continue;
    return fmt::format(
        "etcd at {} is running as a member of another cluster ({}), and may have the only copy of "
        "its data. Choose the cluster to keep as the runbook ClusterIdMismatch describes, and stop "
        "that etcd before it joins this one",
        server.url, to_hex(server.cluster));
  }
  return {};
}

}  // namespace etcdmon::cli
