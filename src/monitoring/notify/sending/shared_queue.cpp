#include "notify/sending/shared_queue.hpp"

#include <algorithm>
#include <random>
#include <utility>

#include <fmt/format.h>

#include "async/timeout.hpp"
#include "notify/sending/alert_records.hpp"

namespace etcdmon::notify {

namespace {

using namespace std::chrono_literals;

// How long the incidents of a monitor that died stay open.
constexpr std::chrono::milliseconds kReportExpiresAfter = 3min;
constexpr std::chrono::milliseconds kReportEvery = 1min;
// Another monitor cannot notify this one.
constexpr std::chrono::milliseconds kReadAcknowledgementsEvery = 1s;

// Generated once, and kept in state.db.
Result<std::string> monitor_name(store::StateStore& store, store::StateWriter& writer) {
  constexpr std::string_view kKey = "name";
  ETCDMON_TRY(const auto records, store.load(store::Kind::kMonitor));
  const auto known = std::ranges::find(records, kKey, &store::Record::key);
  if (known != records.end()) return known->body;
  std::random_device random;
  auto name = fmt::format("monitor-{:08x}", random());
  writer.add(store::Change{.put = {{store::Kind::kMonitor, std::string(kKey), name}}});
  return name;
}

store::SeenIncident seen_incident(alert::NotificationRouter::OpenIncident incident, WallTime now) {
  store::SeenIncident seen{.dedup_key = std::move(incident.dedup_key),
                           .channels = std::move(incident.channels)};
  if (!incident.acknowledged) return seen;
  using std::chrono::milliseconds;
  seen.acknowledged_for = milliseconds(0);
  if (const auto& until = incident.acknowledged_until) {
    const auto left = std::chrono::ceil<milliseconds>(*until - now);
    seen.acknowledged_for = std::max(left, milliseconds(1));
  }
  return seen;
}

// The alert may fire here later than on the monitor that received the acknowledgement.
void apply(const std::vector<store::SharedAcknowledgement>& shared, AlertNotifier& notifier,
           WallTime now) {
  const auto& router = notifier.router();
  for (const auto& each : shared) {
    const auto own = router.acknowledgements().find(each.alert_id);
    const bool is_known = own != router.acknowledgements().end() && own->second.at >= each.at;
    if (is_known || router.find_firing(each.alert_id) == nullptr) continue;
    auto parsed = parse_acknowledgement({store::Kind::kAcknowledgement, each.alert_id, each.body});
    // It fires, so this succeeds.
    if (parsed && parsed->active(now)) (void)notifier.acknowledge(*std::move(parsed));
  }
}

}  // namespace

Result<store::RedisOutboxOptions> redis_options(const RedisSettings& settings) {
  ETCDMON_TRY(auto address, parse_redis_url(settings.url));
  store::RedisOutboxOptions options{.endpoint = std::move(address.endpoint),
                                    .user = settings.username,
                                    .password = settings.password,
                                    .database = address.database,
                                    .prefix = settings.prefix,
                                    .monitor = settings.monitor,
                                    .monitor_expires_after = kReportExpiresAfter};
  if (!options.endpoint.tls) return options;
  auto tls = net::TlsContext::client(settings.tls.to_tls());
  if (!tls) return with_context(std::move(tls).error(), "queue.redis.tls");
  options.tls = *std::move(tls);
  return options;
}

Result<std::unique_ptr<SharedQueue>> SharedQueue::make(const RedisSettings& settings,
                                                       store::StateStore& store,
                                                       store::StateWriter& writer,
                                                       Executor executor, const Logger& logger) {
  ETCDMON_TRY(auto options, redis_options(settings));
  if (options.monitor.empty()) {
    ETCDMON_TRY(options.monitor, monitor_name(store, writer));
  }
  store::RelayOutbox::Options relay{.deliver_after = settings.deliver_after,
                                    .on_attempt = [&writer](const store::Attempt& attempt) {
                                      writer.add(store::Change{.attempts = {attempt}});
                                    }};
  return std::unique_ptr<SharedQueue>(
      new SharedQueue(std::move(options), writer.outbox(), std::move(relay), executor, logger));
}

SharedQueue::SharedQueue(store::RedisOutboxOptions options, store::Outbox& spool,
                         store::RelayOutbox::Options relay_options, Executor executor,
                         const Logger& logger)
    : resolver_(executor),
      redis_(resolver_, std::move(options)),
      relay_(spool, redis_, clock_, with_report(std::move(relay_options)), logger) {}

store::RelayOutbox::Options SharedQueue::with_report(store::RelayOutbox::Options options) {
  options.on_available = [this] { report_now(); };
  return options;
}

void SharedQueue::add_to(metrics::Registry& registry) {
  registry.gauge("etcdmon_queue_redis_up",
                 "1 while the shared queue is responding, 0 while notifications wait in state.db.",
                 {}, [this] { return relay_.is_shared_unavailable() ? 0.0 : 1.0; });
}

Task<> SharedQueue::report_open_incidents(OpenIncidents open_incidents) {
  while (true) {
    report_due_.reset();
    std::vector<store::SeenIncident> seen;
    for (auto& incident : open_incidents())
      seen.push_back(seen_incident(std::move(incident), clock_.now().wall));
    // The relay logs that Redis is unavailable.
    static_cast<void>(co_await redis_.report_firing(std::move(seen)));
    co_await report_due_.wait_until(clock_.now().steady + kReportEvery);
  }
}

Task<> SharedQueue::share_acknowledgements(AlertNotifier& notifier) {
  std::map<std::string, WallTime> reported;  // those of this monitor that Redis has, by alert
  store::SharedAcknowledgements shared;
  SteadyTime next_report{};
  while (true) {
    const auto now = clock_.now();
    const bool reports_all = now.steady >= next_report;
    std::map<std::string, WallTime> active;
    std::vector<store::SharedAcknowledgement> changes;
    for (const auto& [id, own] : notifier.router().acknowledgements()) {
      if (!own.active(now.wall)) continue;
      active.emplace(id, own.at);
      const auto known = reported.find(id);
      if (reports_all || known == reported.end() || known->second != own.at)
        changes.push_back({.alert_id = id, .at = own.at, .body = record_of(own).body});
    }
    for (const auto& [id, at] : reported) {
      if (!active.contains(id)) changes.push_back({.alert_id = id});
    }
    // A command that waits for Redis would delay the notifications.
    if (!relay_.is_shared_unavailable()) {
      auto answer = co_await redis_.share_acknowledgements(std::move(changes),
                                                           reports_all ? -1 : shared.version);
      if (answer) {
        reported = std::move(active);
        if (reports_all) next_report = now.steady + kReportEvery;
        if (reports_all || answer->version != shared.version) shared = *std::move(answer);
        apply(shared.all, notifier, now.wall);
      }
    }
    co_await async::sleep_for(kReadAcknowledgementsEvery);
  }
}

}  // namespace etcdmon::notify
