// ctl/context/connection_flags.hpp: evaluates the flags for endpoints, TLS, login and timeouts.
#pragma once

#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "async/task.hpp"
#include "base/clock.hpp"
#include "ctl/command.hpp"
#include "ctl/terminal/terminal.hpp"
#include "etcd/cluster_connection.hpp"
#include "net/resolver.hpp"

namespace etcdmon::ctl {

/// The cluster of a command.
struct ClusterTarget {
  std::vector<std::string> names{};  ///< the endpoints as the user wrote them
  std::vector<net::Endpoint> endpoints{};
  etcd::Credentials credentials{};           ///< user empty: no login
  etcd::ClusterConnectionOptions options{};  ///< without endpoints
};

/// Resolves --discovery-srv, reads the certificates, and asks for the password of --user if none is
/// given.
Task<Result<ClusterTarget>> read_connection_flags(const FlagValues& flags, net::Resolver& resolver,
                                                  Terminal& terminal);

/// The second cluster of `make-mirror` and `diff`: its endpoints are the first argument, the
/// --dest-* flags set TLS and login, and timeouts and limits are those of `source`.
Task<Result<etcd::ClusterConnectionOptions>> read_destination_flags(
    const Request& request, etcd::ClusterConnectionOptions source, Terminal& terminal);

/// An endpoint without a scheme uses TLS if the TLS flags say so.
Result<net::Endpoint> parse_endpoint(std::string_view text, const FlagValues& flags);
Result<std::shared_ptr<net::TlsContext>> make_tls_context(const FlagValues& flags);
/// Now plus --command-timeout; 0 means no limit.
Deadline command_deadline(const FlagValues& flags);

}  // namespace etcdmon::ctl
