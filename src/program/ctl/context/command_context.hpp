// ctl/context/command_context.hpp: connections, deadlines and background tasks of a running
// command.
#pragma once

#include <chrono>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "async/blocking_pool.hpp"
#include "async/task.hpp"
#include "async/task_scope.hpp"
#include "base/clock.hpp"
#include "base/log.hpp"
#include "ctl/command.hpp"
#include "ctl/context/connection_flags.hpp"
#include "ctl/context/kept_connection.hpp"
#include "ctl/terminal/terminal.hpp"
#include "etcd/cluster_connection.hpp"
#include "etcd/concurrency.hpp"
#include "etcd/member_connections.hpp"
#include "net/resolver.hpp"

namespace etcdmon::ctl {

/// A connection to one endpoint, owned by the command's context.
struct NamedConnection {
  std::string name{};  ///< the endpoint as it was written by the user or in the member list
  etcd::ClusterConnection* connection = nullptr;
};

/// Threads:  the loop only.
/// Lifetime: close() must have completed before destruction.
class CommandContext final : public etcd::MemberConnections {
 public:
  /// `kept`: where open() may take a connection from and close() leaves it; nullptr: neither.
  CommandContext(Executor executor, net::Resolver& resolver, const FlagValues& flags,
                 Terminal& terminal, KeptConnection* kept);
  ~CommandContext() override;
  CommandContext(const CommandContext&) = delete;
  CommandContext& operator=(const CommandContext&) = delete;

  /// Evaluates the connection flags. May ask the user for a password.
  Task<Result<void>> open();
  Task<> close();

  /// The connection to --endpoints.
  etcd::ClusterConnection& cluster() override { return *cluster_; }
  /// Now plus --command-timeout.
  Deadline deadline() const override { return command_deadline(flags_); }
  bool timeout_was_given() const { return flags_.is_set("command-timeout"); }
  /// For a request that works through the whole database. Without --command-timeout, it gets as
  /// long as a defragmentation may take.
  Deadline long_deadline() const;
  Terminal& terminal() { return terminal_; }
  /// The signal that cancelled the command; 0: none.
  int signal() const { return signal_; }
  void set_signal(int number) { signal_ = number; }
  Executor executor() const { return executor_; }
  net::Resolver& resolver() { return resolver_; }

  /// One connection for each of --endpoints, or for each client URL in the member list.
  Task<Result<std::vector<NamedConnection>>> connect_to_each(bool whole_cluster);
  Result<NamedConnection> connect_to(std::string_view endpoint);
  Result<etcd::ClusterConnection*> connect_to_member(std::string_view url) override;
  /// Connects to the second cluster of `make-mirror` and `diff`.
  Task<Result<etcd::ClusterConnection*>> connect_to_destination(const Request& request);

  /// As the flags say, without endpoints.
  const etcd::ClusterConnectionOptions& connection_options() const { return target_.options; }
  const std::vector<net::Endpoint>& endpoints() const { return target_.endpoints; }
  /// As the user or the SRV records name them.
  const std::vector<std::string>& endpoint_names() const override { return target_.names; }
  const etcd::Credentials& credentials() const { return target_.credentials; }

  /// A lease that close() revokes, however the command ends.
  etcd::LeaseSession& lease();
  /// Renews existing leases until the command ends.
  etcd::LeaseKeepAlive& keep_alive();
  /// For background tasks. They end before the connections are closed.
  async::TaskScope& side_tasks();
  /// For blocking work on files.
  async::BlockingPool& files();

 private:
  etcd::ClusterConnection& connect(const etcd::ClusterConnectionOptions& options);

  Executor executor_;
  net::Resolver& resolver_;
  const FlagValues& flags_;
  Terminal& terminal_;
  KeptConnection* kept_;
  int signal_ = 0;
  Logger logger_;  ///< only with --debug
  ClusterTarget target_;
  std::unique_ptr<etcd::ClusterConnection> cluster_;
  std::vector<std::unique_ptr<etcd::ClusterConnection>> other_connections_;
  std::map<std::string, etcd::ClusterConnection*, std::less<>> member_connections_;  ///< by URL
  std::optional<etcd::LeaseSession> lease_;
  std::optional<etcd::LeaseKeepAlive> keep_alive_;
  std::optional<async::TaskScope> side_tasks_;
  std::optional<async::BlockingPool> files_;
};

}  // namespace etcdmon::ctl
