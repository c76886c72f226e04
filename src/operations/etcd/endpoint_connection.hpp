// etcd/endpoint_connection.hpp: a persistent connection to one member, and the client that uses it.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <vector>

#include "base/log.hpp"
#include "etcd/client.hpp"
#include "rpc/connection.hpp"

namespace etcdmon::etcd {

using CallObserver = rpc::CallObserver;
using ConnectionEvent = rpc::ConnectionEvent;

struct EndpointConnectionOptions {
  net::Endpoint endpoint;
  std::shared_ptr<net::TlsContext> tls;  ///< required when the endpoint uses TLS
  std::chrono::milliseconds dial_timeout{5'000};
  std::shared_ptr<TokenSource> tokens;  ///< nullptr: no authentication
  /// Upper bound of the first wait between two attempts. Short, because a process that is being
  /// killed still accepts connections for some milliseconds: only later attempts are refused.
  std::chrono::milliseconds first_wait{10};
  std::shared_ptr<CallObserver> observer{};
  /// See rpc::ConnectionOptions.
  std::shared_ptr<std::vector<net::Certificate>> received_certificates{};
};

/// Threads:  the loop only.
/// Lifetime: close() must have completed before destruction.
class EndpointConnection {
 public:
  EndpointConnection(Executor executor, net::Resolver& resolver, EndpointConnectionOptions options,
                     const Logger& logger);

  /// Connects, and reconnects whenever the connection breaks. Reports each change to `on_event`.
  void start(std::function<void(const ConnectionEvent&)> on_event) {
    connection_.start(std::move(on_event));
  }
  void dial(rpc::DialCallback on_end) { connection_.dial(std::move(on_end)); }
  Task<> close() { return connection_.close(); }
  void reconnect() { connection_.reconnect(); }

  Client& client() { return client_; }
  /// A client on the same connection with another login.
  Client client_as(std::shared_ptr<TokenSource> tokens) {
    return Client(connection_, std::move(tokens));
  }
  const std::vector<net::Certificate>& peer_certificates() const {
    return connection_.peer_certificates();
  }
  std::optional<os::PacketCounts> packet_counts() const { return connection_.packet_counts(); }

 private:
  rpc::Connection connection_;
  Client client_;
};

}  // namespace etcdmon::etcd
