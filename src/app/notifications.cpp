#include "app/notifications.hpp"

#include <set>
#include <stdexcept>
#include <utility>

#include <fmt/format.h>

#include "alert/rules/about_monitor.hpp"
#include "app/fleet_alerts.hpp"
#include "app/state_directory.hpp"
#include "async/when_all.hpp"
#include "base/host_name.hpp"
#include "config/describe.hpp"
#include "config/time_zones.hpp"
#include "notify/sending/digest_time.hpp"
#include "store/json.hpp"
#include "store/run_marks.hpp"

namespace etcdmon::app {

namespace {

using namespace std::chrono_literals;

// After this long without saving, the heartbeat reports failure: a restart would lose alerts.
constexpr std::chrono::seconds kMaxWithoutSaving{60};
constexpr std::chrono::seconds kSaveWithin{5};
constexpr std::chrono::seconds kCheckChannelsEvery{5};

notify::DeliveryOptions delivery_options(const AlertSettings& alerts) {
  return {.channels = static_cast<const notify::ChannelOptions&>(alerts),
          .broken_after = alerts.delivery.broken_after,
          .give_up_after = alerts.delivery.give_up_after,
          .external_url = alerts.external_url};
}

Result<store::StateWriter::Options> writer_options(const Settings& settings,
                                                   const std::string& path,
                                                   store::StateStore& store) {
  ETCDMON_TRY(const auto marks, store::load_run_marks(store));
  store::StateWriter::Options options{.retention = settings.storage.retention,
                                      .audit_retention = settings.storage.audit,
                                      .retention_time = marks.retention_time,
                                      .deliver_after = settings.queue.redis.deliver_after};
  if (path == kInMemory) return options;
  options.backup_path = path + ".backup";
  ETCDMON_TRY(options.memory, store::StateStore::open({.path = std::string(kInMemory)}));
  return options;
}

notify::DigestSender::Options digest_options(const DeliverySettings& delivery) {
  // The texts were checked when the configuration was read.
  notify::DigestSender::Options options{
      .time_of_day = notify::parse_digest_time(delivery.digest_at).value_or(std::nullopt)};
  if (!delivery.digest_location.empty())
    options.zone = config::find_time_zone(delivery.digest_location).value_or(TimeZone::local());
  return options;
}

std::vector<alert::Finding> findings_about(const store::WriteFailure& failure, bool is_over,
                                           const std::string& path, Now now) {
  if (is_over) return {};
  return {{.subject = "state.db",
           .summary = fmt::format("The monitor cannot save its state: {}.", failure.why),
           .detail = "Alerts are still sent. A restart would repeat some of them and lose silences "
                     "and acknowledgements that are new.",
           .since = now.steady - (now.wall - failure.since),
           .next = model::Advice{
               .text = "Free space on its disk, and do not restart the monitor before.",
               .host = host_name(),
               .command = fmt::format("df -h {}", path),
               .touches = "nothing"}}};
}

// libcurl is loaded at the first use.
Result<void> check_transport(net::OutboundTransport& outbound) {
  try {
    outbound.thread();
    return {};
  } catch (const std::runtime_error& error) {
    return Error{ErrorCode::kFailedPrecondition, error.what()};
  }
}

}  // namespace

Result<std::unique_ptr<Notifications>> Notifications::open(const Settings& settings,
                                                           Dependencies dependencies) {
  Storage storage;
  ETCDMON_TRY(storage.path, state_path(settings));
  ETCDMON_TRY(auto routing, settings.alerts.routes());
  const bool sends =
      !enabled_channels(settings.alerts).empty() || settings.alerts.heartbeat.enabled;
  if (sends) {
    if (auto checked = check_transport(dependencies.outbound); !checked) return checked.error();
  }
  ETCDMON_TRY(storage.store, store::StateStore::open({.path = storage.path}));
  ETCDMON_TRY(storage.saved, notify::AlertNotifier::Saved::read(*storage.store));
  if (const auto& fleet = dependencies.ownership)
    storage.saved.running_until = std::max(storage.saved.running_until, fleet->last_owner_seen());
  ETCDMON_TRY(auto options, writer_options(settings, storage.path, *storage.store));
  storage.writer = std::make_unique<store::StateWriter>(dependencies.executor, *storage.store,
                                                        std::move(options), dependencies.logger);
  if (settings.queue.type == notify::QueueType::kRedis) {
    ETCDMON_TRY(storage.shared_queue,
                notify::SharedQueue::make(settings.queue.redis, *storage.store, *storage.writer,
                                          dependencies.executor, dependencies.logger));
  }
  return std::unique_ptr<Notifications>(
      new Notifications(settings, std::move(dependencies), std::move(storage), std::move(routing)));
}

Notifications::Notifications(const Settings& settings, Dependencies dependencies, Storage storage,
                             alert::RoutingOptions routing)
    : parts_(std::move(dependencies)),
      alerts_(settings.alerts),
      first_cluster_(settings.clusters.front().name),
      storage_(std::move(storage)),
      notifier_([this](store::Change change) { writer().add(std::move(change)); }, clock_,
                std::move(routing), store::AlertHistory(parts_.log_event)),
      monitor_alerts_(notifier_, clock_, parts_.on_monitor_alerts),
      digest_(*storage_.store, *storage_.writer, notifier_.router(),
              digest_options(alerts_.delivery)),
      delivery_(delivery_dependencies(), delivery_options(alerts_)),
      scope_(parts_.executor, parts_.logger) {}

notify::ChannelDelivery::Dependencies Notifications::delivery_dependencies() {
  return {
      .executor = parts_.executor,
      .outbound = parts_.outbound,
      .outbox = storage_.outbox(),
      .history = store::AlertHistory(parts_.log_event),
      .firing =
          [this](const std::string& channel) { return notifier_.router().firing_on(channel); },
      .present = [this](const std::string& id) -> std::optional<model::NotifiedAlert> {
        const auto* const alert = notifier_.router().find_firing(id);
        if (alert == nullptr) return std::nullopt;
        return alert::to_notified(*alert);
      },
      .confirm = parts_.ownership == nullptr
                     ? notify::DeliveryWorker::Confirm()
                     : [fleet = parts_.ownership.get()] { return fleet->confirm_for_message(); },
      .registry = parts_.registry,
      .logger = parts_.logger};
}

Result<void> Notifications::start() {
  if (parts_.ownership != nullptr) {
    if (auto started = parts_.ownership->start(store()); !started) return started;
  }
  const auto before = std::exchange(storage_.saved, {});
  const auto broken = monitor_alerts_.restore(before);
  if (auto restored = notifier_.restore(before, writer().retention_time()); !restored)
    return restored;
  delivery_.start(broken);
  monitor_alerts_.set_channels(delivery_.health());
  scope_.spawn("routing", notifier_.run());
  scope_.spawn("alerts about channels", check_channels());
  scope_.spawn("daily digest", digest_.run(parts_.logger));
  writer().start([this] { delivery_.wake(); },
                 [this](const store::WriteFailure& failure, bool is_over) {
                   monitor_alerts_.set_findings(
                       alert::kStateNotSaved,
                       findings_about(failure, is_over, storage_.path, clock_.now()));
                 });
  parts_.registry.gauge("etcdmon_state_db_failing",
                        "1 while state.db cannot be written: notifications are sent from memory.",
                        {}, [this] { return writer().failure() ? 1.0 : 0.0; });
  if (parts_.ownership) start_fleet();
  if (const auto& queue = storage_.shared_queue) {
    queue->add_to(parts_.registry);
    auto open = [this] { return notifier_.router().open_incidents(clock_.now().wall); };
    scope_.spawn("open incidents", queue->report_open_incidents(std::move(open)));
    scope_.spawn("acknowledgements", queue->share_acknowledgements(notifier_));
  }
  return {};
}

Task<> Notifications::check_channels() {
  while (true) {
    co_await async::sleep_for(kCheckChannelsEvery);
    monitor_alerts_.set_channels(delivery_.health());
  }
}

void Notifications::start_fleet() {
  const auto& fleet = *parts_.ownership;
  parts_.registry.gauge(
      "etcdmon_fleet_standbys", "Standbys that can take over from this monitor.", {}, [&fleet] {
        return static_cast<double>(
            std::ranges::count_if(fleet.members(), [](const store::FleetMember& member) {
              return !member.is_owner && member.answers() && member.report.is_ready;
            }));
      });
  parts_.registry.gauge("etcdmon_fleet_lease_failing",
                        "1 while PostgreSQL does not confirm that this monitor is the active one.",
                        {}, [&fleet] { return fleet.is_unavailable() ? 1.0 : 0.0; });
  scope_.spawn("alerts about the fleet", check_fleet());
}

Task<> Notifications::check_fleet() {
  while (true) {
    co_await async::sleep_for(store::FleetMember::kReportEvery);
    const auto& members = parts_.ownership->members();
    if (members.empty()) continue;
    for (auto& [rule, findings] : fleet_findings(members))
      monitor_alerts_.set_findings(rule, std::move(findings));
  }
}

Task<> Notifications::save_rest(Deadline deadline) {
  writer().mark_running();
  const bool saved = co_await writer().flush(deadline);
  if (!saved)
    parts_.logger.error("some alerts were not saved: their messages are repeated after a restart");
}

Task<> Notifications::stop(Deadline deadline) {
  // At the same time: if the disk is full, messages that are being sent still need their time.
  std::vector<Task<>> last;
  last.push_back(save_rest(deadline));
  last.push_back(delivery_.stop(deadline));
  co_await async::when_all(std::move(last));
  co_await scope_.close();
  co_await writer().stop(deadline);
  if (parts_.ownership != nullptr) co_await parts_.ownership->release(deadline);
  co_await store().close(deadline);
}

Result<void> Notifications::check_reload(const AlertSettings& alerts) {
  if (enabled_channels(alerts).empty()) return {};
  if (storage_.path == kInMemory)
    return Error{
        ErrorCode::kFailedPrecondition,
        "the first channel needs a state.db, which is created at start: restart the monitor"};
  return check_transport(parts_.outbound);
}

Task<> Notifications::reload(AlertSettings alerts) {
  std::set<std::string, std::less<>> sections;
  for (const auto& change : config::diff(alerts_, alerts))
    sections.insert(change.path.substr(0, change.path.find('.')));
  const bool channels_changed = sections.contains("delivery") ||
                                std::ranges::any_of(notify::registry(), [&](const auto& row) {
                                  return sections.contains(row.name);
                                });
  alerts_ = std::move(alerts);
  digest_.set_options(digest_options(alerts_.delivery));
  if (!channels_changed && !sections.contains("routing")) co_return;

  // The routes were checked when the configuration was read.
  if (auto routing = alerts_.routes()) notifier_.reload(*std::move(routing));
  if (!channels_changed) co_return;
  co_await delivery_.reload(delivery_options(alerts_));
}

void Notifications::start_heartbeat(std::function<std::vector<notify::ClusterStatus>()> clusters) {
  if (!alerts_.heartbeat.enabled) return;
  heartbeat_ = std::make_unique<notify::Heartbeat>(alerts_.heartbeat, parts_.outbound,
                                                   parts_.registry, parts_.logger);
  auto checked = [this, clusters = std::move(clusters)] {
    auto all = clusters();
    if (!all.empty() && writer().failing_for(clock_.now().steady) >= kMaxWithoutSaving) {
      all.front().state = notify::ClusterStatus::State::kUnwatched;
      all.front().why = "state.db cannot be written: alerts are lost if the monitor restarts";
    }
    return all;
  };
  scope_.spawn("heartbeat", heartbeat_->run(std::move(checked)));
}

void Notifications::send(const notify::ClusterChange& change, store::Change with) {
  const auto& pagerduty = alerts_.pagerduty;
  if (pagerduty.enabled && pagerduty.changes) {
    auto& notification =
        with.notifications.emplace_back(notify::message_of(change, clock_.now().wall));
    notification.channel = "pagerduty";
  }
  writer().add(std::move(with));
}

Result<alert::Silence> Notifications::add_silence(alert::Silence silence) {
  auto added = notifier_.add_silence(std::move(silence));
  if (!added) return added;
  if (const auto change = notify::change_of(*added)) send(*change);
  return added;
}

Result<alert::Silence> Notifications::expire_silence(std::string_view id) {
  return notifier_.expire_silence(id);
}

Result<void> Notifications::acknowledge(alert::Acknowledgement acknowledgement) {
  auto done = notifier_.acknowledge(std::move(acknowledgement));
  if (done && storage_.shared_queue) storage_.shared_queue->report_now();
  return done;
}

Result<void> Notifications::add_note(std::string_view incident, model::IncidentNote note) {
  return notifier_.add_note(incident, std::move(note));
}

void Notifications::set_analysis(std::string_view incident, model::IncidentAnalysis analysis) {
  notifier_.set_analysis(incident, std::move(analysis));
}

Task<Result<void>> Notifications::saved() {
  auto done = co_await writer().saved(clock_.now().steady + kSaveWithin);
  if (!done || parts_.ownership == nullptr) co_return done;
  const auto deadline = clock_.now().steady + store::LeaseTimes::kAnswerWithin;
  // Without PostgreSQL, the change is valid too: it is stored there later.
  static_cast<void>(co_await parts_.ownership->stored(deadline));
  co_return done;
}

Task<Result<void>> Notifications::saved_in_fleet() {
  auto done = co_await writer().saved(clock_.now().steady + kSaveWithin);
  if (!done || parts_.ownership == nullptr) co_return done;
  co_return co_await parts_.ownership->stored(clock_.now().steady +
                                              store::LeaseTimes::kAnswerWithin);
}

Task<Result<store::AlertHistoryPage>> Notifications::history(store::AlertHistoryQuery query) {
  return storage_.store->history(std::move(query));
}

Task<Result<std::vector<store::Attempt>>> Notifications::attempts(store::AttemptQuery query) {
  return storage_.store->attempts(std::move(query));
}

Task<Result<notify::TestMessageResult>> Notifications::send_test_message(std::string channel) {
  return delivery_.send_test_message(std::move(channel), first_cluster_);
}

Task<Result<std::vector<store::DeadLetter>>> Notifications::dead_letters(std::size_t limit) {
  return storage_.outbox().dead_letters(limit);
}

Task<Result<void>> Notifications::retry_dead_letter(std::string id) {
  const auto revived = co_await storage_.outbox().requeue(std::move(id));
  if (revived) delivery_.wake();
  co_return revived;
}

Task<Result<void>> Notifications::drop_dead_letter(std::string id) {
  return storage_.outbox().drop(std::move(id));
}

}  // namespace etcdmon::app
