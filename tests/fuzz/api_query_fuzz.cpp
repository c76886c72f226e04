// Query parameters and bodies are untrusted input: every route answers
// whatever it is, with a status of its own and, where that is a refusal, a problem document.
#include <algorithm>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include <nlohmann/json.hpp>

#include "api/access/audit.hpp"
#include "api/access/login.hpp"
#include "api/alertmanager/alertmanager_api.hpp"
#include "api/alerts/alerting.hpp"
#include "api/alerts/dead_letters.hpp"
#include "api/alerts/rules.hpp"
#include "api/alerts/silences.hpp"
#include "api/benchmark/benchmarks.hpp"
#include "api/cluster/backups.hpp"
#include "api/cluster/key_usage.hpp"
#include "api/cluster/keys.hpp"
#include "api/past/events.hpp"
#include "api/past/explanations.hpp"
#include "api/past/metrics_history.hpp"
#include "api/rest/rest_api.hpp"
#include "api/stream/event_stream.hpp"
#include "api/testing/answer.hpp"
#include "api/testing/views.hpp"
#include "base/assert.hpp"
#include "prefixes/testing/key_usage.hpp"
#include "wire/rpc.pb.h"

namespace {

using namespace etcdmon;

Error none() {
  return {ErrorCode::kNotFound, "there is none"};
}

// No receiver: a call means that the request was accepted.
struct Desk final : api::AlertService,
                    api::BackupService,
                    api::BenchmarkRunner,
                    api::DeadLetterService,
                    api::KeySource,
                    api::RuleSource {
  const alert::NotificationRouter& notification_router() const override { return alerts; }
  const notify::DeliveryLog& deliveries() const override { return delivered; }
  Task<Result<void>> saved() override { co_return Result<void>(); }
  Result<alert::Silence> add_silence(alert::Silence) override { return none(); }
  Result<alert::Silence> expire_silence(std::string_view) override { return none(); }
  Result<void> acknowledge(alert::Acknowledgement) override { return none(); }
  Result<void> add_note(std::string_view, model::IncidentNote) override { return none(); }
  void set_outcome(std::string_view, alert::IncidentOutcome) override {}
  Task<Result<store::AlertHistoryPage>> history(store::AlertHistoryQuery query) override {
    ETCDMON_ASSERT(query.limit >= 1 && query.limit <= 1'000);
    co_return store::AlertHistoryPage{};
  }
  Task<Result<std::vector<store::Attempt>>> attempts(store::AttemptQuery query) override {
    ETCDMON_ASSERT(query.limit >= 1 && query.limit <= 1'000);
    co_return std::vector<store::Attempt>(query.limit);
  }
  bool is_on() const override { return true; }
  Task<Result<wire::RangeResponse>> read(std::string, etcd::GetOptions options, Deadline) override {
    ETCDMON_ASSERT(options.limit >= 1 && options.revision >= 0);
    co_return wire::RangeResponse{};
  }
  Task<Result<void>> report(std::string, WallTime) override { co_return none(); }
  Result<void> request_backup(const std::string&) override { return none(); }
  std::string page(const std::string&, WallTime) const override { return "{}"; }
  std::vector<notify::ChannelHealth> channels() const override { return {}; }
  Task<Result<notify::TestMessageResult>> send_test_message(std::string, Deadline) override {
    co_return none();
  }
  Task<Result<std::vector<store::DeadLetter>>> dead_letters(std::size_t limit) override {
    ETCDMON_ASSERT(limit >= 1 && limit <= 10'000);
    std::vector<store::DeadLetter> letters(3);
    co_return letters;
  }
  Task<Result<void>> retry_dead_letter(std::string) override { co_return none(); }
  Task<Result<void>> drop_dead_letter(std::string) override { co_return none(); }
  std::vector<alert::RuleStatus> rules(std::string_view) const override { return {}; }
  Result<std::string> start(api::BenchmarkParameters) override {
    return Error{ErrorCode::kAlreadyExists, "another one is running"};
  }
  std::vector<const api::BenchmarkRun*> runs() const override { return {}; }
  Task<Result<api::BenchmarkRun>> find_recorded(std::string) override { co_return none(); }
  void cancel(std::string_view) override {}

  alert::NotificationRouter alerts{alert::RoutingOptions()};
  notify::DeliveryLog delivered;
};

// Users log in with a password, or at an issuer that is unreachable.
struct Door {
  Door(api::RestApi& rest, metrics::Registry& registry)
      : gate({.router = rest.router(),
              .clock = clock,
              .registry = registry,
              .sessions = sessions,
              .logger = {},
              .record = [](const store::AuditEntry&) {}}) {
    gate.enable({}, {.users = *auth::Users::make({{.name = "ann", .password = password}})},
                std::make_shared<const auth::Roles>());
  }

  SystemClock clock;
  auth::PasswordHash password = auth::PasswordHash::of_unknown_user();
  Loop loop{1};
  net::OutboundTransport outbound{loop.get_executor()};
  net::HttpClient http{outbound};
  api::Issuers issuers{http, {{.url = "https://issuer.invalid", .title = "keys only"}}};
  api::StoredSessions sessions{{.clock = clock,
                                .save = [](const store::Change&) {},
                                .saved = {},
                                .on_logout = [](const std::string&) {}},
                               {}};
  api::AccessControl gate;
};

struct Server {
  Server() {
    views.set("prod", api::test::shared(api::test::example_view()));
    views.set("test", nullptr);
    alerting.add_to(rest.router());
    silences.add_to(rest.router());
    alertmanager.add_to(rest.router());
    letters.add_to(rest.router());
    api::add_rules(rest.router(), desk, views);
    benchmarks.add_to(rest.router());
    history.add_to(rest.router());
    stream.add_to(rest.router());
    api::add_backups(rest.router(), desk, clock);
    keys.add_to(rest.router());
    key_usage.add_to(rest.router());
    explanations.add_to(rest.router());
    events.add_to(rest.router());
    api::add_audit(rest.router(), *store);
    login.add_to(rest.router());
    // One event, so that the answers are not empty.
    store::Change change;
    for (const char* what : {"login", "POST", "DELETE"})
      change.audit.push_back({.at = clock.now().wall, .who = "ann", .what = what});
    ETCDMON_ASSERT(store->save(change));
    log.record(store::EventLogEntry{
        .at = clock.now().wall, .type = "member_down", .cluster = "prod", .text = "once"});
  }

  api::test::FakeViews views;
  SystemClock clock;
  metrics::Registry registry;
  Desk desk;
  api::RestApi rest{views, {.registry = &registry, .http_counts = {}}};
  api::Alerting alerting{desk, views, clock};
  api::Silences silences{desk, desk, views, clock};
  api::alertmanager::AlertmanagerApi alertmanager{desk, silences, views, clock, {}};
  api::DeadLetters letters{desk};
  api::Benchmarks benchmarks{desk, views};
  api::MetricsHistory history{nullptr, views, clock};
  api::EventStream stream{views, clock, registry};
  prefixes::test::FakeKeyUsage usage;
  api::KeyUsageHistory key_usage{usage, clock};
  api::Keys keys{desk, key_usage, views};
  std::unique_ptr<store::StateStore> store =
      *store::StateStore::open({.path = ":memory:", .clock = {}});
  store::HistoryStore log{nullptr, {}, Logger{}};
  api::Events events{log,
                     [this](store::AuditQuery query) { return store->audit(std::move(query)); },
                     views, clock};
  api::Explanations explanations{log, false, views, clock};
  Door door{rest, registry};
  api::Login login{door.gate, door.issuers, views, clock, {}};
};

}  // namespace

// NOLINTNEXTLINE(readability-identifier-naming): libFuzzer's name
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  static Server server;
  if (size == 0) return 0;
  const auto& routes = server.rest.router().routes();
  const auto& route = routes[data[0] % routes.size()];
  net::Request request;
  request.method = route.method;
  const std::string_view text(reinterpret_cast<const char*>(data) + 1, size - 1);
  const auto line = std::min(text.find('\n'), text.size());
  request.target = route.pattern + "?" + std::string(text.substr(0, line));
  request.body = text.substr(std::min(line + 1, text.size()));
  if (!net::parse_target(request.target, request.path, request.query)) return 0;
  const auto response = api::test::answer_of(server.rest.handle(request));
  ETCDMON_ASSERT(response.status >= 200 && response.status != 500 && response.status < 600);
  if (response.events) response.events->end();
  if (response.status >= 400 && response.content_type == "application/problem+json")
    ETCDMON_ASSERT(nlohmann::json::accept(response.bytes()));
  return 0;
}
