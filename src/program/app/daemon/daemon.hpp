// app/daemon/daemon.hpp: the monitor: starts, stops and reloads its parts.
#pragma once

#include <chrono>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "api/fleet/standby_clients.hpp"
#include "app/cluster_monitor.hpp"
#include "app/daemon/event_publisher.hpp"
#include "app/lifecycle.hpp"
#include "app/load_settings.hpp"
#include "base/metrics.hpp"
#include "net/outbound_transport.hpp"
#include "store/fleet/ownership.hpp"

namespace etcdmon::api {
class ApiServer;
}
namespace etcdmon::notify {
class Console;
}
namespace etcdmon::store {
class HistoryRecorder;
}

namespace etcdmon::maintenance {
class Maintenances;
}
namespace etcdmon::standby {
class IsolationWatch;
}

namespace etcdmon::app {

class Backups;
class Benchmarks;
class ClusterAccess;
class Deletions;
class Insight;
class MonitoredClusters;
class Notifications;
class Repairs;
class SetupCheck;
class StateDatabase;

/// What a standby passes on when it becomes the active monitor, or a start that has failed.
struct TakeOver {
  std::unique_ptr<store::Ownership> ownership{};  ///< null: there is no fleet
  api::StandbyClients clients{};
  std::optional<Error> state_error{};  ///< why state.db must not be used
};

/// Starts the parts that the settings require, and stops them in reverse order.
///
/// Threads:  the loop only. Lifetime: stop() must have completed before destruction, also after a
/// failed start().
// lint: allow(members): it owns one of each part, and only connects them
class Daemon final : private EventPublisher {
 public:
  Daemon(Loop& loop, const Loaded& loaded, const Logger& logger,
         std::shared_ptr<const alert::Invocations> invocations);
  ~Daemon() override;
  Daemon(const Daemon&) = delete;
  Daemon& operator=(const Daemon&) = delete;

  /// Errors: kInvalidArgument for invalid certificates; those of HttpServer::listen; kDataLoss: a
  /// record in state.db is damaged.
  Result<void> start(TakeOver from = {});
  /// Each part gets `limit` to stop. False: at least one did not stop in time.
  Task<bool> stop(std::chrono::milliseconds limit);
  /// Applies changed settings while running. Clusters with changed connection settings reconnect
  /// and keep their state. Returns one line for each change.
  /// Errors: kFailedPrecondition if a changed option needs a restart, or if a cluster would be
  /// removed during its repair; nothing is applied then.
  Task<Result<std::vector<std::string>>> reload(Settings settings,
                                                std::vector<ConfigDigest> digests);
  /// Of a rule about the monitor. Call it after start().
  void set_findings(std::string_view rule, std::vector<alert::Finding> findings);

  const Settings& settings() const { return settings_; }
  /// The address that the API listens on: "0.0.0.0:8080".
  std::string api_address() const;
  /// The API's URL on this machine: "http://localhost:8080".
  std::string api_url() const;
  /// Null: there is no such cluster. Call it after start().
  model::ClusterViewPtr view(std::string_view cluster) const;

 private:
  /// Those that work on the clusters.
  struct Workers {
    std::unique_ptr<Backups> backups;
    std::unique_ptr<Benchmarks> benchmarks;
    std::unique_ptr<Repairs> repairs;
    std::unique_ptr<Deletions> deletions;
    std::unique_ptr<maintenance::Maintenances> maintenances;
  };

  void configure_console();
  ClusterMonitor::Listener make_listener(const std::string& cluster);
  void publish(const model::Event& event) override;

  // In the order of the start.
  Result<void> open_state(TakeOver& from);
  Result<void> start_notifications();
  Result<void> start_history();
  Result<void> create_clusters();
  Result<void> start_backups();
  Result<void> load_maintenances();
  Result<void> start_monitoring();
  void start_benchmarks();
  Result<void> start_repairs();
  Result<void> start_deletions();
  Result<void> start_insight();
  void watch_isolation();
  Result<void> start_api(api::StandbyClients clients);

  Task<> close_state();
  Task<> remove_cluster(std::string name);

  Loop& loop_;
  Settings settings_;
  std::vector<ConfigDigest> digests_;  ///< of `settings_`
  std::shared_ptr<const alert::Invocations> invocations_;
  Logger logger_;
  metrics::Registry registry_;
  Lifecycle lifecycle_;
  net::OutboundTransport outbound_;
  std::unique_ptr<notify::Console> console_;  ///< null: disabled
  std::unique_ptr<store::HistoryRecorder> history_;
  std::unique_ptr<StateDatabase> state_;
  std::unique_ptr<Notifications> notifications_;
  std::unique_ptr<MonitoredClusters> clusters_;
  std::unique_ptr<ClusterAccess> access_;
  Workers workers_;
  std::unique_ptr<Insight> insight_;
  std::unique_ptr<standby::IsolationWatch> isolation_;  ///< null: there is no fleet
  std::unique_ptr<SetupCheck> setup_;
  std::unique_ptr<api::ApiServer> api_;
};

}  // namespace etcdmon::app
