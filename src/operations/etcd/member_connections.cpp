#include "etcd/member_connections.hpp"

#include <utility>

#include <fmt/format.h>

#include "net/endpoint.hpp"

namespace etcdmon::etcd {

ClusterConnections::ClusterConnections(Executor executor, net::Resolver& resolver, Options options,
                                       const Logger& logger)
    : executor_(executor), resolver_(resolver), options_(std::move(options)), logger_(logger) {
  for (const auto& endpoint : options_.connection.endpoints) names_.push_back(endpoint.url());
  cluster_ =
      std::make_unique<ClusterConnection>(executor_, resolver_, options_.connection, logger_);
}

Task<> ClusterConnections::close() {
  for (const auto& [url, connection] : members_) co_await connection->close();
  co_await cluster_->close();
}

Result<ClusterConnection*> ClusterConnections::connect_to_member(std::string_view url) {
  if (const auto known = members_.find(url); known != members_.end()) return known->second.get();
  ETCDMON_TRY(auto endpoint, net::parse_endpoint(url));
  auto options = options_.connection;
  if (!endpoint.scheme_given) endpoint.tls = options.endpoints.front().tls;
  if (endpoint.tls && !options.tls)
    return Error{ErrorCode::kInvalidArgument,
                 fmt::format("{} needs TLS, but no certificates are configured", url),
                 Cause::kLocal};
  options.endpoints = {std::move(endpoint)};
  auto& connection = members_[std::string(url)];
  connection = std::make_unique<ClusterConnection>(executor_, resolver_, options, logger_);
  return connection.get();
}

}  // namespace etcdmon::etcd
