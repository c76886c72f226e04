// api/api_server.hpp: the HTTP API: its server, access control, endpoints and metrics pushes.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "api/cluster/key_reader.hpp"
#include "api/fleet/standby_clients.hpp"
#include "api/push/push.hpp"
#include "api/rest/configuration.hpp"
#include "api/settings.hpp"
#include "async/task_scope.hpp"
#include "base/clock.hpp"
#include "base/log.hpp"
#include "base/metrics.hpp"
#include "model/alert.hpp"
#include "model/event.hpp"
#include "net/http_client.hpp"
#include "store/history/postgres_history.hpp"

namespace etcdmon::benchmarks {
class BenchmarkRunner;
}  // namespace etcdmon::benchmarks
namespace etcdmon::interfaces {
class AlertService;
class BackupService;
class DeletionSource;
class MaintenanceService;
}  // namespace etcdmon::interfaces
namespace etcdmon::prefixes {
class KeyUsageSource;
class WriteSource;
}  // namespace etcdmon::prefixes
namespace etcdmon::store {
class HistoryStore;
class Ownership;
class StateStore;
class StateWriter;
}  // namespace etcdmon::store
namespace etcdmon::net {
class HttpServer;
class TlsServerContext;
}  // namespace etcdmon::net

namespace etcdmon::api {

class AccessControl;
class AnomalyService;
class CorsAndCompression;
class CredentialSync;
class DeadLetterService;
class ForwardedRequests;
class HttpRouter;
class ObjectiveService;
class RepairService;
class ReportService;
class RestApi;
class RuleSource;
class SetupService;

/// What learns from the past of the clusters.
struct InsightServices {
  const ObjectiveService& objectives;
  ReportService& reports;
  AnomalyService& anomalies;
  prefixes::KeyUsageSource& key_usage;
  const prefixes::WriteSource& writes;
};

/// What the API reads and changes. Everything outlives the server.
struct ApiServerParts {
  Executor executor;
  Logger logger;
  metrics::Registry& registry;
  net::Resolver& resolver;
  net::OutboundTransport& outbound;  ///< to OIDC issuers and receivers of metrics
  interfaces::ViewSource& views;
  const RuleSource& rules;
  interfaces::AlertService& alerts;
  DeadLetterService& dead_letters;
  benchmarks::BenchmarkRunner& benchmarks;
  RepairService& repairs;
  interfaces::MaintenanceService& maintenance;
  interfaces::BackupService& backups;
  const interfaces::DeletionSource& deletions;
  SetupService& setup;
  InsightServices insight;
  const ConnectionSource& connections;  ///< for reading keys
  store::StateStore& state;             ///< for users, tokens and the audit log
  store::StateWriter& writer;           ///< of `state`
  store::HistoryStore& history;         ///< for events and metrics
  bool keeps_metrics;                   ///< `history` has metrics, and not only events
  const store::Ownership* fleet;        ///< null: this monitor has no standbys
  std::function<EffectiveConfiguration()> configuration;
};

struct ApiServerOptions {
  ApiSettings api;
  std::string external_url;  ///< address for browsers, if it differs: "https://monitor.example.com"
  store::PostgresOptions postgres;  ///< of the fleet
  PushOptions otlp;
  PushOptions remote_write;
  std::string enter_container{};  ///< see LocalAccess
};

/// Threads:  the loop only.
/// Lifetime: stop() must have completed before destruction, also after a failed start().
class ApiServer {
 public:
  ApiServer(ApiServerParts parts, ApiServerOptions options);
  ~ApiServer();
  ApiServer(const ApiServer&) = delete;
  ApiServer& operator=(const ApiServer&) = delete;

  /// `clients`: of the standby that this monitor was. Blocks while it reads state.db. Errors:
  /// kInvalidArgument for invalid certificates or accounts; those of HttpServer::listen.
  Result<void> start(StandbyClients clients = {});
  Task<> stop(Deadline deadline);

  /// Applies changed users, tokens and roles. Errors: those of CredentialSync::reload(); nothing
  /// has changed then.
  Task<Result<void>> reload_accounts(const auth::AuthSettings& settings);
  /// Applies the other settings that can change at runtime, also of the clusters' connections.
  Task<> reload(const ApiSettings& settings);

  /// For the clients of the event stream.
  void publish(const model::ClusterView& view);
  void publish(const model::AlertEvent& event);
  void publish(const model::Event& event);
  void publish(const model::AlertList& about_monitor);
  void publish_refresh(const std::string& cluster);

  /// The address that the server listens on: "0.0.0.0:8080".
  std::string address() const;
  /// Its URL on this machine: "http://localhost:8080".
  std::string local_url() const;

 private:
  struct Endpoints;
  struct StoredCredentials;

  Result<void> listen();
  void report_expiry(std::shared_ptr<net::TlsServerContext> tls);
  void start_push(const PushOptions& options, PushFormat (*format)());

  ApiServerParts parts_;
  ApiServerOptions options_;
  SystemClock clock_;
  net::HttpClient http_;
  std::unique_ptr<RestApi> rest_;
  std::unique_ptr<StoredCredentials> stored_;
  std::unique_ptr<AccessControl> access_;
  std::unique_ptr<CredentialSync> credentials_;
  KeyReader key_reader_;
  std::unique_ptr<Endpoints> endpoints_;
  std::vector<std::unique_ptr<Push>> pushes_;
  std::unique_ptr<CorsAndCompression> outer_handler_;
  std::unique_ptr<ForwardedRequests> forwarded_;  ///< null: there is no fleet
  std::unique_ptr<net::HttpServer> server_;
  async::TaskScope scope_;
};

}  // namespace etcdmon::api
