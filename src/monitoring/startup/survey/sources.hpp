// startup/survey/sources.hpp: the ports and hosts from which the facts come.
#pragma once

#include <string>

#include "async/task.hpp"
#include "net/resolver.hpp"
#include "startup/survey/survey.hpp"

namespace etcdmon::startup {

// ports.cpp

/// Only opens a connection: kSilent if that works. Otherwise, it sets `error`.
Task<PortState> try_connection(net::Resolver& resolver, net::Endpoint endpoint, std::string& error);
/// Status, member list, and a count of the keys through the quorum.
Task<ClientAnswer> ask_client_port(Executor executor, net::Resolver& resolver,
                                   const SurveyOptions& options, std::string url);
Task<PeerPortAnswer> ask_peer_port(net::Resolver& resolver, net::TlsOptions tls, std::string url);

// reading.cpp

/// Runs the script that reports on a host or a container. If that fails, `unread` says why.
Task<HostReport> read_host(const distribution::Distribution& run_by, const Site& site,
                           const SurveyOptions& options);

}  // namespace etcdmon::startup
