#include "api/api_server.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

#include "api/access/access_control.hpp"
#include "api/access/audit.hpp"
#include "api/access/credential_sync.hpp"
#include "api/access/login.hpp"
#include "api/access/session_store.hpp"
#include "api/alertmanager/alertmanager_api.hpp"
#include "api/alerts/alerting.hpp"
#include "api/alerts/dead_letters.hpp"
#include "api/alerts/incident_outcomes.hpp"
#include "api/alerts/incidents.hpp"
#include "api/alerts/metric_limits.hpp"
#include "api/alerts/rules.hpp"
#include "api/alerts/silences.hpp"
#include "api/benchmark/benchmarks.hpp"
#include "api/cluster/backups.hpp"
#include "api/cluster/deletions.hpp"
#include "api/cluster/key_usage.hpp"
#include "api/cluster/maintenance.hpp"
#include "api/cluster/repairs.hpp"
#include "api/cluster/what_if.hpp"
#include "api/fleet/forwarded_requests.hpp"
#include "api/fleet/monitors.hpp"
#include "api/http/cors_and_compression.hpp"
#include "api/http/dashboard.hpp"
#include "api/http/start_server.hpp"
#include "api/metrics/loop_delay.hpp"
#include "api/past/anomalies.hpp"
#include "api/past/events.hpp"
#include "api/past/explain_log.hpp"
#include "api/past/explanations.hpp"
#include "api/past/metrics_history.hpp"
#include "api/past/objectives.hpp"
#include "api/past/report.hpp"
#include "api/past/write_history.hpp"
#include "api/push/formats.hpp"
#include "api/rest/rest_api.hpp"
#include "api/rest/setup.hpp"
#include "api/stream/event_stream.hpp"
#include "net/http_server.hpp"
#include "store/history/history_store.hpp"
#include "store/state_writer.hpp"

namespace etcdmon::api {

namespace {

bool uses_tls(const ApiSettings& api) {
  return !api.tls.cert_file.empty();
}

IncidentSources incident_sources(const ApiServerParts& parts, const Clock& clock) {
  return {.alerts = parts.alerts,
          .objectives = parts.insight.objectives,
          .log = parts.history,
          .keeps_metrics = parts.keeps_metrics,
          .views = parts.views,
          .clock = clock};
}

Task<net::Response> in_format_of(const net::Request& request, Task<net::Response> answer) {
  if (request.path.starts_with("/api/v2/"))
    return alertmanager::with_text_errors(std::move(answer));
  return answer;
}

PublicUrl public_url(const ApiServerOptions& options) {
  return {.external_url = options.external_url, .tls = uses_tls(options.api)};
}

}  // namespace

// The endpoints besides those of RestApi.
struct ApiServer::Endpoints {
  Endpoints(ApiServer& server, HttpRouter& router);

  Alerting alerts;
  Incidents incidents;
  IncidentOutcomes incident_outcomes;
  Silences silences;
  alertmanager::AlertmanagerApi alertmanager;
  DeadLetters dead_letters;
  MetricsHistory metrics_history;
  Events events;
  Benchmarks benchmarks;
  Repairs repairs;
  MaintenanceEndpoints maintenance;
  Login login;
  KeyUsageHistory key_usage;
  WriteHistory writes;
  Keys keys;
  EventStream stream;
  Explanations explanations;
};

ApiServer::Endpoints::Endpoints(ApiServer& server, HttpRouter& router)
    : alerts(server.parts_.alerts, server.parts_.views, server.clock_),
      incidents(incident_sources(server.parts_, server.clock_)),
      incident_outcomes(incident_sources(server.parts_, server.clock_)),
      silences(server.parts_.alerts, server.parts_.rules, server.parts_.views, server.clock_),
      alertmanager(server.parts_.alerts, silences, server.parts_.views, server.clock_,
                   public_url(server.options_)),
      dead_letters(server.parts_.dead_letters),
      metrics_history(server.parts_.keeps_metrics ? &server.parts_.history : nullptr,
                      server.parts_.views, server.clock_),
      events(
          server.parts_.history,
          [&state = server.parts_.state](store::AuditQuery query) {
            return state.audit(std::move(query));
          },
          server.parts_.views, server.clock_),
      benchmarks(server.parts_.benchmarks, server.parts_.views),
      repairs(server.parts_.repairs),
      maintenance(server.parts_.maintenance, server.parts_.alerts, server.parts_.views,
                  server.clock_),
      login(*server.access_, server.credentials_->issuers(), server.parts_.views, server.clock_,
            public_url(server.options_)),
      key_usage(server.parts_.insight.key_usage, server.clock_),
      writes(server.parts_.insight.writes, server.parts_.views, server.clock_),
      keys(server.key_reader_, key_usage, server.parts_.views),
      stream(server.parts_.views, server.clock_, server.parts_.registry,
             {.max_clients = server.options_.api.limits.max_streams}),
      explanations(server.parts_.history, server.parts_.keeps_metrics, server.parts_.views,
                   server.clock_) {
  // In the order of the index page.
  alerts.add_to(router);
  incidents.add_to(router);
  silences.add_to(router);
  add_rules(router, server.parts_.rules, server.parts_.views);
  add_metric_limits(router, server.parts_.rules);
  add_backups(router, server.parts_.backups, server.clock_);
  dead_letters.add_to(router);
  metrics_history.add_to(router);
  events.add_to(router);
  benchmarks.add_to(router);
  repairs.add_to(router);
  maintenance.add_to(router);
  add_audit(router, server.parts_.state);
  login.add_to(router);
  keys.add_to(router);
  add_deletions(router, server.parts_.deletions);
  stream.add_to(router);
  alertmanager.add_to(router);
  add_what_if(router, server.parts_.views);
  add_configuration(router, server.parts_.configuration);
  add_setup(*server.rest_, server.parts_.setup);
  add_monitors(router, server.parts_.views, server.parts_.fleet);
  add_objectives(router, server.parts_.insight.objectives, server.parts_.views);
  add_report(router, server.parts_.insight.reports, server.parts_.views, server.clock_);
  add_anomalies(router, server.parts_.insight.anomalies, server.clock_);
  explanations.add_to(router);
  add_explain_log(router, server.clock_);
  key_usage.add_to(router);
  writes.add_to(router);
}

struct ApiServer::StoredCredentials {
  explicit StoredCredentials(ApiServer& server)
      : accounts(server.parts_.state),
        sessions(
            {.clock = server.clock_,
             .save =
                 [&server](store::Change change) { server.parts_.writer.add(std::move(change)); },
             .saved = [&server] { return server.parts_.alerts.saved(); },
             .on_logout =
                 [&server](const std::string& user) {
                   server.endpoints_->stream.disconnect(user);
                 }},
            {.keep = server.options_.api.auth.session}) {}

  StoredAccounts accounts;
  StoredSessions sessions;
};

ApiServer::ApiServer(ApiServerParts parts, ApiServerOptions options)
    : parts_(std::move(parts)),
      options_(std::move(options)),
      http_(parts_.outbound),
      key_reader_(parts_.executor, parts_.resolver, parts_.connections, options_.api.keys),
      scope_(parts_.executor, parts_.logger) {
  rest_ = std::make_unique<RestApi>(
      parts_.views, RestApiOptions{.registry = &parts_.registry, .http_counts = [this] {
                                     return server_ ? server_->counts() : net::HttpServerCounts{};
                                   }});
  stored_ = std::make_unique<StoredCredentials>(*this);
  access_ = std::make_unique<AccessControl>(
      AccessControl::Parts{.router = rest_->router(),
                           .clock = clock_,
                           .registry = parts_.registry,
                           .sessions = stored_->sessions,
                           .logger = parts_.logger,
                           .record =
                               [this](store::AuditEntry entry) {
                                 // Every change through the API is recorded, after it has been
                                 // made.
                                 if (entry.status < 400 && endpoints_) publish_refresh({});
                                 parts_.writer.add(std::move(entry));
                               },
                           .saved = [this] { return parts_.alerts.saved(); },
                           .enter_container = options_.enter_container});
  credentials_ =
      std::make_unique<CredentialSync>(CredentialSync::Parts{.executor = parts_.executor,
                                                             .access = *access_,
                                                             .accounts = stored_->accounts,
                                                             .http = http_,
                                                             .logger = parts_.logger},
                                       options_.api, options_.external_url);
  endpoints_ = std::make_unique<Endpoints>(*this, rest_->router());
  outer_handler_ = std::make_unique<CorsAndCompression>(
      options_.api.cors_origins, [this](const net::Request& request) {
        auto page = dashboard_response(request);
        if (page) return answered(*std::move(page));
        return in_format_of(request, access_->handle(request));
      });
  if (parts_.fleet == nullptr) return;
  forwarded_ = std::make_unique<ForwardedRequests>(ForwardedRequests::Parts{
      .executor = parts_.executor,
      .postgres = options_.postgres,
      .fleet = *parts_.fleet,
      .sessions = stored_->sessions,
      .handle =
          [this](const net::Request& request, std::optional<auth::Identity> who) {
            return in_format_of(request, access_->handle_forwarded(request, std::move(who)));
          },
      .record = [this](store::AuditEntry entry) { parts_.writer.add(std::move(entry)); },
      .logger = parts_.logger});
}

ApiServer::~ApiServer() = default;

Result<void> ApiServer::start(StandbyClients clients) {
  ETCDMON_TRY(const auto records, parts_.state.load(store::Kind::kMonitor));
  stored_->sessions.restore(records);
  if (auto started = credentials_->start(); !started) return started;
  for (auto& entry : clients.audit) parts_.writer.add(std::move(entry));
  if (auto listening = listen(); !listening) return listening;
  scope_.spawn("event stream", endpoints_->stream.run());
  scope_.spawn("outcomes of incidents", endpoints_->incident_outcomes.run());
  scope_.spawn("loop delay", measure_loop_delay(parts_.registry));
  start_push(options_.otlp, otlp_format);
  start_push(options_.remote_write, remote_write_format);
  if (forwarded_) forwarded_->start();
  return {};
}

Result<void> ApiServer::listen() {
  ETCDMON_TRY(const auto options, server_options(options_.api));
  if (options.tls) report_expiry(options.tls);
  ETCDMON_TRY(server_,
              start_server(
                  parts_.executor, options,
                  [this](const net::Request& request) { return outer_handler_->handle(request); },
                  parts_.logger));
  access_->local().publish(options_.api, server_->address(), parts_.logger);
  return {};
}

void ApiServer::report_expiry(std::shared_ptr<net::TlsServerContext> tls) {
  parts_.registry.gauge("etcdmon_api_certificate_expiry_timestamp_seconds",
                        "Expiry time of the API server's certificate, as a Unix timestamp.", {},
                        [context = std::move(tls)] {
                          const auto end = context->certificate().not_after.time_since_epoch();
                          return std::chrono::duration<double>(end).count();
                        });
}

void ApiServer::start_push(const PushOptions& options, PushFormat (*format)()) {
  if (!options.enabled) return;
  auto write = [this](ExpositionWriter& out) { return rest_->write_series(out); };
  pushes_.push_back(std::make_unique<Push>(
      options, format(), Push::Parts{std::move(write), http_, parts_.registry, parts_.logger}));
  scope_.spawn("metrics push", pushes_.back()->run());
}

Task<> ApiServer::stop(Deadline deadline) {
  // First, since the process may end before the clients do.
  access_->local().withdraw();
  // The clients of this monitor need the other half of the time.
  const auto now = std::chrono::steady_clock::now();
  if (forwarded_) co_await forwarded_->stop(now + (deadline - now) / 2);
  if (server_) co_await server_->stop(deadline);
  co_await scope_.close();
  co_await credentials_->stop();
  co_await key_reader_.close();
}

Task<Result<void>> ApiServer::reload_accounts(const auth::AuthSettings& settings) {
  return credentials_->reload(settings);
}

Task<> ApiServer::reload(const ApiSettings& settings) {
  key_reader_.enable(settings.keys);
  return key_reader_.close();
}

void ApiServer::publish(const model::ClusterView& view) {
  endpoints_->stream.publish(view);
}

void ApiServer::publish(const model::AlertEvent& event) {
  endpoints_->stream.publish(event);
}

void ApiServer::publish(const model::Event& event) {
  endpoints_->stream.publish(event);
}

void ApiServer::publish(const model::AlertList& about_monitor) {
  endpoints_->stream.publish(about_monitor);
}

void ApiServer::publish_refresh(const std::string& cluster) {
  endpoints_->stream.publish_refresh(cluster);
}

std::string ApiServer::address() const {
  return server_ ? server_->address() : std::string();
}

std::string ApiServer::local_url() const {
  auto host = address();
  if (host.starts_with("0.0.0.0:") || host.starts_with("[::]:"))
    host.replace(0, host.rfind(':'), "localhost");
  return (uses_tls(options_.api) ? "https://" : "http://") + host;
}

}  // namespace etcdmon::api
