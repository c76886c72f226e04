// etcd/member_connections.hpp: connections to a cluster and to each of its members.
#pragma once

#include <chrono>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "async/task.hpp"
#include "base/clock.hpp"
#include "base/log.hpp"
#include "base/result.hpp"
#include "etcd/cluster_connection.hpp"

namespace etcdmon::etcd {

/// Threads:  the loop only.
/// Lifetime: owns its connections.
class MemberConnections {
 public:
  virtual ~MemberConnections() = default;

  /// The connection to the configured endpoints.
  virtual ClusterConnection& cluster() = 0;
  /// The connection to one member. The same URL gives the same connection. Errors:
  /// kInvalidArgument.
  virtual Result<ClusterConnection*> connect_to_member(std::string_view url) = 0;
  /// The configured endpoints. They are tried for members whose advertised URLs cannot be reached.
  virtual const std::vector<std::string>& endpoint_names() const = 0;
  /// Of a call that begins now.
  virtual Deadline deadline() const = 0;
};

/// Connections with one set of options.
///
/// Lifetime: close() must have completed before destruction.
class ClusterConnections final : public MemberConnections {
 public:
  struct Options {
    ClusterConnectionOptions connection{};  ///< with the configured endpoints; at least one
    std::chrono::milliseconds timeout{5'000};
  };

  ClusterConnections(Executor executor, net::Resolver& resolver, Options options,
                     const Logger& logger);

  /// Ends all calls with kCancelled.
  Task<> close();

  ClusterConnection& cluster() override { return *cluster_; }
  Result<ClusterConnection*> connect_to_member(std::string_view url) override;
  const std::vector<std::string>& endpoint_names() const override { return names_; }
  Deadline deadline() const override { return std::chrono::steady_clock::now() + options_.timeout; }

 private:
  Executor executor_;
  net::Resolver& resolver_;
  Options options_;
  Logger logger_;
  std::vector<std::string> names_;
  std::unique_ptr<ClusterConnection> cluster_;
  std::map<std::string, std::unique_ptr<ClusterConnection>, std::less<>> members_;  ///< by URL
};

}  // namespace etcdmon::etcd
