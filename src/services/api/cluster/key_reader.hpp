// api/cluster/key_reader.hpp: reads keys from the clusters.
#pragma once

#include <map>
#include <memory>
#include <string>
#include <vector>

#include "api/cluster/keys.hpp"
#include "async/task.hpp"
#include "etcd/cluster_connection.hpp"
#include "interfaces/connection_source.hpp"
#include "net/resolver.hpp"

namespace etcdmon::api {

using interfaces::ConnectionSource;

/// Opens a connection of its own to each cluster on first use, so that large responses do not delay
/// health checks.
///
/// Threads:  the loop only.
/// Lifetime: close() must have completed before destruction; the references outlive it.
class KeyReader final : public KeySource {
 public:
  KeyReader(Executor executor, net::Resolver& resolver, const ConnectionSource& source,
            bool enabled)
      : executor_(executor), resolver_(resolver), source_(source), enabled_(enabled) {}

  bool is_on() const override { return enabled_; }
  void enable(bool enabled) { enabled_ = enabled; }
  Task<Result<wire::RangeResponse>> read(std::string cluster, etcd::GetOptions options,
                                         Deadline deadline) override;
  /// Closes all connections. Later reads open new ones with the options that then apply.
  Task<> close();

 private:
  using ConnectionPtr = std::shared_ptr<etcd::ClusterConnection>;

  Result<ConnectionPtr> connection_to(const std::string& cluster);

  Executor executor_;
  net::Resolver& resolver_;
  const ConnectionSource& source_;
  bool enabled_;
  std::map<std::string, ConnectionPtr> connections_;
  std::vector<ConnectionPtr> closing_;
};

}  // namespace etcdmon::api
