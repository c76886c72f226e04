// cli/status/hosts/check_hosts.hpp: `check --hosts` collects the facts for
// etcdlog::diagnose_start().
#pragma once

#include <string>
#include <vector>

#include "app/settings.hpp"
#include "async/task.hpp"
#include "cli/command/command.hpp"
#include "etcd/cluster_connection.hpp"
#include "etcdlog/start/facts.hpp"
#include "net/resolver.hpp"

namespace etcdmon::cli {

struct HostsRequest {
  Words hosts{};           ///< besides those that the endpoints and the members name
  std::string run_with{};  ///< empty: ssh
  Duration timeout{};      ///< for each host
  bool is_json = false;
};

/// Prints why members do not start. kOk: all serve; kFailed: one does not; kUnknown: no member
/// could be asked or read.
Result<Exit> check_hosts(const app::Settings& settings, const StartUp& start,
                         const HostsRequest& request);

// ports.cpp

/// Status, member list, and a count of the keys through the quorum. It changes nothing.
Task<etcdlog::ClientAnswer> ask_client_port(Executor executor, net::Resolver& resolver,
                                            etcd::ClusterConnectionOptions options,
                                            std::string url);
Task<etcdlog::PeerPortAnswer> ask_peer_port(net::Resolver& resolver, net::TlsOptions tls,
                                            std::string url);

// reading.cpp

/// Runs the script that reports on a host or a container. If that fails, `unread` says why.
Task<etcdlog::HostReport> read_host(const distribution::Distribution& run_by,
                                    distribution::Member member, const HostsRequest& request);

}  // namespace etcdmon::cli
