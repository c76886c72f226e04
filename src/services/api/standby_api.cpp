#include "api/standby_api.hpp"

#include <algorithm>
#include <chrono>
#include <deque>
#include <utility>
#include <variant>

#include <fmt/format.h>

#include "api/access/access_control.hpp"
#include "api/access/credential_sync.hpp"
#include "api/access/login.hpp"
#include "api/fleet/messages.hpp"
#include "api/fleet/monitors.hpp"
#include "api/http/cors_and_compression.hpp"
#include "api/http/dashboard.hpp"
#include "api/http/http_router.hpp"
#include "api/http/start_server.hpp"
#include "api/metrics/process_stats.hpp"
#include "api/metrics/prometheus.hpp"
#include "api/rest/common.hpp"
#include "base/ascii_case.hpp"
#include "base/json_writer.hpp"
#include "base/units.hpp"
#include "base/version.hpp"
#include "net/event_sink.hpp"
#include "net/http_client.hpp"
#include "store/fleet/fleet_client.hpp"

namespace etcdmon::api {

namespace {

using net::Request;
using net::Response;

// The server answers 504 at the deadline, without a reason.
constexpr std::chrono::milliseconds kTimeToExplain{500};
constexpr std::chrono::seconds kSendAuditWithin{10};
constexpr std::chrono::seconds kRetryAuditAfter{1};
constexpr std::size_t kMaxUnsentAudit = 10'000;
// The active monitor sends the state of all clusters faster than clients read it.
constexpr std::size_t kMaxUnreadEvents = 8U << 20U;

/// The names of the clusters, which this monitor does not watch.
class UnwatchedClusters final : public interfaces::ViewSource {
 public:
  explicit UnwatchedClusters(std::vector<std::string> names) : names_(std::move(names)) {}

  const std::vector<std::string>& clusters() const override { return names_; }
  model::ClusterViewPtr view(std::string_view /*cluster*/) const override { return nullptr; }
  interfaces::MonitorFacts monitor() const override {
    const auto now = SystemClock{}.now();
    return {.version = std::string(version()),
            .build = {},
            .started_at = now.wall - (now.steady - started_),
            .uptime = now.steady - started_};
  }

 private:
  std::vector<std::string> names_;
  SteadyTime started_ = SystemClock{}.now().steady;
};

class CopiedAccounts final : public AccountSource {
 public:
  /// False: nothing has changed.
  bool set(std::vector<store::Record> records) {
    if (records == records_) return false;
    records_ = std::move(records);
    has_changed_ = true;
    return true;
  }
  Result<std::vector<store::Record>> load() override { return records_; }
  Task<Result<std::vector<store::Record>>> read() override { co_return records_; }
  Task<Result<bool>> changed() override { co_return std::exchange(has_changed_, false); }

 private:
  std::vector<store::Record> records_;
  bool has_changed_ = false;
};

/// The event stream of a client, which the active monitor sends in parts.
///
/// Lifetime: shared by the request and FleetClient, which outlives it.
class ForwardedEvents {
 public:
  explicit ForwardedEvents(store::FleetClient& active) : active_(active) {}

  /// `id`: that of the reply.
  std::shared_ptr<net::EventSink> sink(std::string id) {
    id_ = std::move(id);
    return sink_;
  }
  void add(std::string part, bool is_last) {
    const bool is_sent =
        part.empty() || sink_->send(std::make_shared<const std::string>(std::move(part)));
    if (is_sent && !is_last) return;
    sink_->end();
    // The client has disconnected, or is too slow.
    if (!is_last && !id_.empty()) active_.cancel(id_);
  }

 private:
  store::FleetClient& active_;
  std::string id_;
  std::shared_ptr<net::EventSink> sink_ = std::make_shared<net::EventSink>(kMaxUnreadEvents);
};

std::string why_not_answered(const StandbyStatus& status, const Error& error) {
  if (status.owner.empty()) return status.detail;
  const auto age = std::chrono::duration<double>(SystemClock{}.now().steady - status.owner_seen);
  return fmt::format(
      "the active monitor, {}, did not respond to this request: {}. It was last active {} ago",
      status.owner, error.message, human_seconds(age.count()));
}

/// The sessions of the active monitor, which also revises them.
class ForwardedSessions final : public SessionStore {
 public:
  ForwardedSessions(store::FleetClient& active, std::function<StandbyStatus()> status)
      : active_(active), status_(std::move(status)) {}

  Task<Result<SessionReply>> answer(SessionRequest request, Deadline deadline) override {
    const FleetMessage message{.session = std::move(request)};
    const auto sent = co_await active_.send(to_text(message), deadline - kTimeToExplain);
    if (!sent) co_return Error{ErrorCode::kUnavailable, why_not_answered(status_(), sent.error())};
    auto reply = parse_session_reply(sent->message);
    if (reply) co_return reply;
    co_return Error{ErrorCode::kUnavailable,
                    fmt::format("the active monitor, {}, runs an earlier release: use its "
                                "dashboard until it is upgraded",
                                status_().owner)};
  }
  void revise(const auth::Authenticator& /*accounts*/) override {}

 private:
  store::FleetClient& active_;
  std::function<StandbyStatus()> status_;
};

Task<Result<void>> nothing_to_save() {
  co_return Result<void>();
}

bool has_safe_method(const Request& request) {
  return request.method == "GET" || request.method == "HEAD" || request.method == "OPTIONS";
}

}  // namespace

struct StandbyApi::State {
  State(StandbyApiParts given, const ApiSettings& options);

  void add_routes();
  Task<Response> handle(const Request& request);
  Task<Response> handle_without_session(Request request);
  Response health(const Request& request) const;
  Response metrics() const;
  Task<Response> identify_and_forward(const Request& request);
  Task<Response> forward(const Request& request, const Caller& caller);
  Response not_answered(const Request& request, const Error& error) const;
  Task<> send_audit();

  StandbyApiParts parts;
  const ApiSettings& settings;
  SystemClock clock;
  metrics::Registry registry;
  net::OutboundTransport outbound;  ///< to OIDC issuers
  net::HttpClient http;
  store::FleetClient active;  ///< the active monitor
  ForwardedSessions sessions;
  UnwatchedClusters clusters;
  HttpRouter router;
  AccessControl access;
  CopiedAccounts accounts;
  CredentialSync credentials;
  Login login;
  CorsAndCompression outer_handler;
  std::deque<store::AuditEntry> audit;  ///< not sent yet
  async::Event has_audit;
  std::unique_ptr<net::HttpServer> server;
  async::TaskScope scope;
};

StandbyApi::State::State(StandbyApiParts given, const ApiSettings& options)
    : parts(std::move(given)),
      settings(options),
      outbound(parts.executor),
      http(outbound),
      active(parts.executor, parts.postgres, parts.holder, parts.logger),
      sessions(active, parts.status),
      clusters(parts.clusters),
      router(clusters),
      access({.router = router,
              .clock = clock,
              .registry = registry,
              .sessions = sessions,
              .logger = parts.logger,
              .record =
                  [this](store::AuditEntry entry) {
                    if (audit.size() < kMaxUnsentAudit) audit.push_back(std::move(entry));
                    has_audit.set();
                  },
              .saved = [] { return nothing_to_save(); },
              .enter_container = parts.enter_container}),
      credentials({.executor = parts.executor,
                   .access = access,
                   .accounts = accounts,
                   .http = http,
                   .logger = parts.logger},
                  settings, parts.external_url),
      login(access, credentials.issuers(), clusters, clock,
            {.external_url = parts.external_url, .tls = !settings.tls.cert_file.empty()}),
      outer_handler(settings.cors_origins,
                    [this](const Request& request) { return handle(request); }),
      scope(parts.executor, parts.logger) {
  add_routes();
}

void StandbyApi::State::add_routes() {
  router.add({"GET", "/health", Access::open(), "health of this monitor"}, this, &State::health);
  router.add({"GET", "/metrics", Access::monitor(auth::Action::kRead).with_public_part(),
              "metrics of this monitor"},
             this, &State::metrics);
  login.add_to(router);
}

Task<Response> StandbyApi::State::handle(const Request& request) {
  if (auto page = dashboard_response(request)) return answered(*std::move(page));
  if (access.authenticator() == nullptr && request.path != "/health")
    return answered(not_answered(
        request, {ErrorCode::kUnavailable, "this monitor has not received the users yet"}));
  if (request.path == "/health") return handle_without_session(request);
  return router.match(request).path != nullptr ? access.handle(request)
                                               : identify_and_forward(request);
}

// A session cannot be checked while the active monitor is down.
Task<Response> StandbyApi::State::handle_without_session(Request request) {
  std::erase_if(request.headers,
                [](const auto& field) { return equal_ignoring_case(field.name, "cookie"); });
  co_return co_await access.handle(request);
}

// The active monitor checks the permissions, also of a client without a credential.
Task<Response> StandbyApi::State::identify_and_forward(const Request& request) {
  auto client = co_await access.identify(request);
  if (auto* const refusal = std::get_if<Response>(&client)) co_return std::move(*refusal);
  co_return co_await forward(request, std::get<Caller>(client));
}

Response StandbyApi::State::health(const Request& request) const {
  const auto status = parts.status();
  const auto monitor = clusters.monitor();
  JsonWriter out;
  out.begin_object().member("status", "standby").key("problems").begin_array();
  if (!status.is_ready) out.value(status.detail);
  out.end_array().member("ready", status.is_ready).member("version", monitor.version);
  out.member_or_null("build", monitor.build);
  rest::write_time(out, "started_at", monitor.started_at);
  out.member("uptime_seconds", std::chrono::duration<double>(monitor.uptime).count());
  out.key("clusters").begin_array().end_array();
  out.member_or_null("owner", status.owner).member("detail", status.detail).end_object();
  Response response;
  response.headers.push_back({"Cache-Control", "no-store"});
  response.body = out.take() + "\n";
  if (request.parameter("ready") && !status.is_ready) response.status = 503;
  return response;
}

// Prometheus scrapes all monitors, so the clusters must not be here a second time.
Response StandbyApi::State::metrics() const {
  Response response;
  response.content_type = "text/plain; version=0.0.4; charset=utf-8";
  response.headers = {{"Cache-Control", "no-store"}};
  TextWriter writer(response.body);
  const auto monitor = clusters.monitor();
  append_build(writer, monitor.version, monitor.build,
               std::chrono::duration<double>(monitor.uptime).count());
  append_registry(writer, registry);
  append_http_counts(writer, server->counts());
  append_process_stats(writer, ProcessStats::read());
  writer.finish();
  return response;
}

Task<Response> StandbyApi::State::forward(const Request& request, const Caller& caller) {
  FleetMessage message{.request = request, .who = {}, .audit = {}};
  auto& headers = message.request.headers;
  std::erase_if(headers,
                [](const auto& field) { return equal_ignoring_case(field.name, kStandbyHeader); });
  headers.push_back({std::string(kStandbyHeader), parts.holder});
  if (const auto* who = caller.identity()) message.who = *who;
  const auto events = std::make_shared<ForwardedEvents>(active);
  auto add = [events](std::string part, bool is_last) { events->add(std::move(part), is_last); };
  const auto reply =
      co_await active.send(to_text(message), request.deadline - kTimeToExplain, std::move(add));
  if (!reply) co_return not_answered(request, reply.error());
  auto answer = parse_fleet_response(reply->message);
  if (!answer) co_return not_answered(request, answer.error());
  if (answer->has_events) {
    answer->response.events = events->sink(reply->id);
    co_return std::move(answer->response);
  }
  co_return takes_gzip(request) ? std::move(answer->response)
                                : uncompressed(std::move(answer->response));
}

Response StandbyApi::State::not_answered(const Request& request, const Error& error) const {
  auto why = why_not_answered(parts.status(), error);
  if (!has_safe_method(request))
    why += error.code == ErrorCode::kDeadlineExceeded
               ? ". The change may have been made: check before you retry"
               : ". Nothing was changed";
  auto response = net::problem(503, net::reason_phrase(503), why, request.path);
  response.headers = {{"Retry-After", "5"}, {"Cache-Control", "no-store"}};
  return response;
}

// The active monitor has the only audit log.
Task<> StandbyApi::State::send_audit() {
  while (true) {
    co_await has_audit.wait();
    const FleetMessage message{.request = {}, .who = {}, .audit = {audit.begin(), audit.end()}};
    const auto deadline = std::chrono::steady_clock::now() + kSendAuditWithin;
    const auto sent = co_await active.send(to_text(message), deadline);
    if (sent) audit.erase(audit.begin(), audit.begin() + std::ssize(message.audit));
    if (audit.empty()) has_audit.reset();
    if (!sent) co_await async::sleep_for(kRetryAuditAfter);
  }
}

StandbyApi::StandbyApi(StandbyApiParts parts, const ApiSettings& settings)
    : state_(std::make_unique<State>(std::move(parts), settings)) {}
StandbyApi::~StandbyApi() = default;

Result<void> StandbyApi::start() {
  auto& state = *state_;
  ETCDMON_TRY(const auto options, server_options(state.settings));
  if (!state.settings.auth.enabled) {
    if (auto started = state.credentials.start(); !started) return started;
  }
  auto handle = [&state](const Request& request) { return state.outer_handler.handle(request); };
  ETCDMON_TRY(state.server,
              start_server(state.parts.executor, options, std::move(handle), state.parts.logger));
  state.access.local().publish(state.settings, state.server->address(), state.parts.logger);
  state.active.start();
  state.scope.spawn("audit log", state.send_audit());
  return {};
}

Task<> StandbyApi::stop(Deadline deadline) {
  state_->access.local().withdraw();
  // Before the server, since clients wait for its replies.
  co_await state_->active.stop(deadline);
  if (state_->server) co_await state_->server->stop(deadline);
  co_await state_->scope.close();
  co_await state_->credentials.stop();
}

void StandbyApi::on_new_owner() {
  state_->active.on_new_owner();
}

StandbyClients StandbyApi::take_clients() {
  return {.audit = {state_->audit.begin(), state_->audit.end()}};
}

void StandbyApi::set_accounts(std::vector<store::Record> records) {
  auto& state = *state_;
  state.accounts.set(std::move(records));
  if (state.access.authenticator() != nullptr) return;
  const auto started = state.credentials.start();
  if (!started)
    state.parts.logger.error("clients cannot log in to this monitor",
                             {{"why", started.error().message}});
}

}  // namespace etcdmon::api
