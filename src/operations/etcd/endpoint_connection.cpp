#include "etcd/endpoint_connection.hpp"

#include <utility>

namespace etcdmon::etcd {

namespace {

rpc::ConnectionOptions to_connection(const EndpointConnectionOptions& options) {
  rpc::ConnectionOptions connection;
  connection.endpoint = options.endpoint;
  connection.tls = options.tls;
  connection.dial_timeout = options.dial_timeout;
  connection.backoff.base = options.first_wait;
  connection.observer = options.observer;
  connection.received_certificates = options.received_certificates;
  return connection;
}

}  // namespace

EndpointConnection::EndpointConnection(Executor executor, net::Resolver& resolver,
                                       EndpointConnectionOptions options, const Logger& logger)
    : connection_(executor, resolver, to_connection(options), logger),
      client_(connection_, std::move(options.tokens)) {}

}  // namespace etcdmon::etcd
