// client/client_runtime.hpp: the threads, connections and running calls that all copies of a client
// share.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <thread>
#include <vector>

#include "async/blocking_pool.hpp"
#include "async/event.hpp"
#include "async/task_scope.hpp"
#include "etcd/cluster_connection.hpp"
#include "etcdmon/client.hpp"
#include "net/resolver.hpp"

namespace etcdmon::client {

/// Threads:  the loop only, unless a function says otherwise.
/// Lifetime: runs until the last pointer to it is gone. That may happen in any thread, also in a
///           callback.
class ClientRuntime : public std::enable_shared_from_this<ClientRuntime> {
 public:
  static std::shared_ptr<ClientRuntime> start(Config config);

  /// Any thread.
  Executor executor() { return loop_.get_executor(); }
  /// Any thread. The loop does not run while its own thread waits.
  bool is_loop_thread() { return executor().running_in_this_thread(); }

  /// Why the configuration cannot be used.
  const std::optional<Error>& config_error() const { return config_error_; }
  etcd::ClusterConnection& cluster() { return *cluster_; }
  const std::vector<std::string>& endpoints() const { return config_.endpoints; }
  /// A connection to one member only.
  Result<etcd::ClusterConnection*> member(const std::string& endpoint);
  /// For blocking work on files.
  async::BlockingPool& files();

  /// Cancelled when the runtime stops.
  async::TaskScope& calls() { return calls_; }
  /// Runs `work` to its end. The runtime waits for it before it stops.
  void finish(Task<> work);
  /// Runs `callback` as the configuration says.
  void run_callback(std::function<void()> callback);

 private:
  explicit ClientRuntime(Config config);

  static void stop(ClientRuntime* runtime);
  std::optional<Error> configure();
  Result<net::Endpoint> parse(const std::string& endpoint) const;
  void run();
  Task<> stop_all();
  Task<> run_in_callback_thread(std::function<void()> callback);

  const Config config_;
  Loop loop_{1};
  net::Resolver resolver_{loop_.get_executor()};
  etcd::ClusterConnectionOptions options_;  ///< without endpoints
  std::unique_ptr<etcd::ClusterConnection> cluster_;
  std::map<std::string, std::unique_ptr<etcd::ClusterConnection>> members_;
  std::optional<async::BlockingPool> files_, callbacks_;
  async::TaskScope calls_{loop_.get_executor(), Logger{}};
  async::TaskScope stopper_{loop_.get_executor(), Logger{}};
  std::optional<Error> config_error_;  ///< after the members that configure() sets
  int finishing_ = 0;                  ///< number of tasks of finish()
  async::Event finished_;
  bool deletes_itself_ = false;  ///< at the end of `thread_`
  std::thread thread_;
};

}  // namespace etcdmon::client
