#include "api/cluster/key_reader.hpp"

#include <utility>

#include "wire/rpc.pb.h"

namespace etcdmon::api {

namespace {

// About ten values of the largest size that etcd accepts by default.
constexpr std::size_t kMaxResponse = 16U << 20U;

}  // namespace

Result<KeyReader::ConnectionPtr> KeyReader::connection_to(const std::string& cluster) {
  if (const auto found = connections_.find(cluster); found != connections_.end())
    return found->second;
  ETCDMON_TRY(auto options, source_.connection_options(cluster));
  options.max_message = kMaxResponse;
  auto connection =
      std::make_shared<etcd::ClusterConnection>(executor_, resolver_, options, Logger{});
  connections_.emplace(cluster, connection);
  return connection;
}

Task<Result<wire::RangeResponse>> KeyReader::read(std::string cluster, etcd::GetOptions options,
                                                  Deadline deadline) {
  // Keeps the connection alive if close() runs meanwhile.
  const auto connection = connection_to(cluster);
  if (!connection) co_return connection.error();
  etcd::Kv kv(**connection);
  co_return co_await kv.get(std::move(options), deadline);
}

// If this is cancelled, the next call closes the rest.
Task<> KeyReader::close() {
  for (auto& [cluster, connection] : std::exchange(connections_, {}))
    closing_.push_back(std::move(connection));
  while (!closing_.empty()) {
    const auto connection = closing_.back();
    co_await connection->close();
    std::erase(closing_, connection);
  }
}

}  // namespace etcdmon::api
