#include "app/notifications.hpp"

#include <algorithm>
#include <set>
#include <stdexcept>
#include <utility>

#include "alert/rules/about_monitor.hpp"
#include "alert/words/notified_alert.hpp"
#include "app/state_directory.hpp"
#include "app/state_findings.hpp"
#include "async/when_all.hpp"
#include "config/describe.hpp"
#include "config/time_zones.hpp"
#include "notify/sending/digest_time.hpp"
#include "standby/fleet_alerts.hpp"
#include "standby/orphaned_alerts.hpp"

namespace etcdmon::app {

namespace {

using namespace std::chrono_literals;

// After this long without saving, the heartbeat reports failure: a restart would lose alerts.
constexpr std::chrono::seconds kMaxWithoutSaving{60};
constexpr std::chrono::seconds kCheckChannelsEvery{5};
constexpr std::chrono::seconds kForgetDeliveriesEvery{60};
constexpr std::chrono::minutes kLongestNoticeBackoff{10};

notify::DeliveryOptions delivery_options(const AlertSettings& alerts) {
  return {.channels = static_cast<const notify::ChannelList&>(alerts),
          .broken_after = alerts.delivery.broken_after,
          .give_up_after = alerts.delivery.give_up_after,
          .external_url = alerts.external_url};
}

notify::DigestSender::Options digest_options(const DeliverySettings& delivery) {
  // The texts were checked when the configuration was read.
  notify::DigestSender::Options options{
      .time_of_day = notify::parse_digest_time(delivery.digest_at).value_or(std::nullopt)};
  if (!delivery.digest_location.empty())
    options.zone = config::find_time_zone(delivery.digest_location).value_or(TimeZone::local());
  return options;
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

// Without their subjects, since /metrics may be public.
void export_alerts(const notify::MonitorAlerts& alerts, metrics::Registry& registry) {
  for (const auto& rule : alert::rules_about_monitor()) {
    const auto fires = [name = rule.name](const model::AlertPtr& each) {
      return each->rule == name && each->state == model::AlertState::kFiring;
    };
    registry.gauge("etcdmon_self_alert", "1 while this rule about the monitor itself is firing.",
                   {{"rule", std::string(rule.name)}}, [&alerts, fires] {
                     return std::ranges::any_of(*alerts.active(), fires) ? 1.0 : 0.0;
                   });
  }
}

}  // namespace

std::string cluster_of_test_messages(const Settings& settings) {
  return settings.clusters.size() == 1 ? settings.clusters.front().name
                                       : std::string(alert::kThisMonitor);
}

Result<std::unique_ptr<Notifications>> Notifications::open(const Settings& settings,
                                                           Dependencies dependencies) {
  ETCDMON_TRY(auto routing, settings.alerts.routes());
  const bool sends =
      !settings.alerts.enabled_channels().empty() || settings.alerts.heartbeat.enabled;
  if (sends) {
    if (auto checked = check_transport(dependencies.outbound); !checked) return checked.error();
  }
  auto& state = dependencies.state;
  ETCDMON_TRY(auto saved, notify::AlertNotifier::Saved::read(state.store()));
  if (const auto* const fleet = state.fleet())
    saved.running_until = std::max(saved.running_until, fleet->last_owner_seen());
  std::unique_ptr<notify::SharedQueue> queue;
  if (settings.queue.type == notify::QueueType::kRedis) {
    ETCDMON_TRY(queue,
                notify::SharedQueue::make(settings.queue.redis, state.store(), state.writer(),
                                          dependencies.executor, dependencies.logger));
  }
  // Monitors that share a queue must agree on the keys of pages, and the others still know them.
  saved.is_state_lost = !queue && state.unusable() && state.unusable()->is_lost;
  return std::unique_ptr<Notifications>(new Notifications(
      settings, std::move(dependencies), std::move(saved), std::move(queue), std::move(routing)));
}

Notifications::Notifications(const Settings& settings, Dependencies dependencies,
                             notify::AlertNotifier::Saved saved,
                             std::unique_ptr<notify::SharedQueue> queue,
                             alert::RoutingOptions routing)
    : parts_(std::move(dependencies)),
      alerts_(settings.alerts),
      tested_cluster_(cluster_of_test_messages(settings)),
      saved_(std::move(saved)),
      last_run_until_(saved_.running_until),
      shared_queue_(std::move(queue)),
      notifier_([this](store::Change change) { writer().add(std::move(change)); }, clock_,
                std::move(routing), store::AlertHistory(parts_.log_event)),
      monitor_alerts_(notifier_, clock_, parts_.on_monitor_alerts, parts_.invocations),
      digest_(parts_.state.store(), writer(), notifier_.router(), digest_options(alerts_.delivery)),
      deliveries_(/*is_complete=*/shared_queue_ == nullptr),
      delivery_(delivery_dependencies(), delivery_options(alerts_)),
      scope_(parts_.executor, parts_.logger) {}

notify::ChannelDelivery::Dependencies Notifications::delivery_dependencies() {
  return {
      .executor = parts_.executor,
      .outbound = parts_.outbound,
      .outbox = outbox(),
      .history = store::AlertHistory(parts_.log_event,
                                     [this](const auto& notification, const auto& attempt) {
                                       deliveries_.add(notification, attempt);
                                     }),
      .firing =
          [this](const std::string& channel) { return notifier_.router().firing_on(channel); },
      .present = [this](const std::string& id) -> std::optional<model::NotifiedAlert> {
        const auto* const alert = notifier_.router().find_firing(id);
        if (alert == nullptr) return std::nullopt;
        return alert::to_notified(*alert);
      },
      .on_settled = [this](const model::Notification& message,
                           bool is_delivered) { notifier_.note_delivery(message, is_delivered); },
      .confirm = parts_.state.fleet() == nullptr
                     ? notify::DeliveryWorker::Confirm()
                     : [fleet = parts_.state.fleet()] { return fleet->confirm_for_message(); },
      .routing = notifier_.router().options(),
      .is_outbox_shared = shared_queue_ != nullptr,
      .registry = parts_.registry,
      .logger = parts_.logger};
}

Result<void> Notifications::start() {
  const auto before = std::exchange(saved_, {});
  const auto broken = monitor_alerts_.restore(before);
  if (auto restored = notifier_.restore(before, writer().retention_time()); !restored)
    return restored;
  // The monitor must alert even if it cannot say who was notified before.
  if (const auto loaded = deliveries_.load(parts_.state.store(), notifier_.router()); !loaded)
    parts_.logger.warn("cannot read earlier deliveries", {{"why", loaded.error().message}});
  delivery_.start(broken);
  monitor_alerts_.set_channels(delivery_.health());
  export_alerts(monitor_alerts_, parts_.registry);
  scope_.spawn("routing", notifier_.run());
  scope_.spawn("alerts about channels", check_channels());
  scope_.spawn("deliveries", forget_old_deliveries());
  scope_.spawn("daily digest", digest_.run(parts_.logger));
  writer().start([this] { delivery_.wake(); },
                 [this](const store::WriteFailure& failure, bool is_over) {
                   std::vector<alert::Finding> findings;
                   if (!is_over)
                     findings.push_back(finding_about(failure, parts_.state.path(), clock_.now()));
                   monitor_alerts_.set_findings(alert::kStateNotSaved, std::move(findings));
                 });
  if (const auto& unusable = parts_.state.unusable())
    monitor_alerts_.set_findings(alert::kStateNotSaved,
                                 {finding_about(*unusable, parts_.state.path())});
  if (parts_.state.fleet() != nullptr) {
    scope_.spawn("alerts about the fleet", check_fleet());
    scope_.spawn("alerts of other monitors",
                 standby::resolve_orphans({.store = parts_.state.store(),
                                           .writer = writer(),
                                           .fleet = *parts_.state.fleet(),
                                           .saved = [this] { return saved(); }},
                                          notifier_.router()));
  }
  if (const auto& queue = shared_queue_) {
    queue->add_to(parts_.registry);
    poll(alert::kRedisUnavailable, [this] {
      return findings_about("queue", "The monitor cannot use Redis", shared_queue_->failure());
    });
    auto open = [this] { return notifier_.router().open_incidents(clock_.now().wall); };
    scope_.spawn("open incidents", queue->report_open_incidents(std::move(open)));
    scope_.spawn("acknowledgements", queue->share_acknowledgements(notifier_));
  }
  return {};
}

Task<> Notifications::check_channels() {
  while (true) {
    co_await async::sleep_until_tick(kCheckChannelsEvery);
    monitor_alerts_.set_channels(delivery_.health());
    for (const auto& [rule, find] : polled_) monitor_alerts_.set_findings(rule, find());
  }
}

Task<> Notifications::forget_old_deliveries() {
  while (true) {
    co_await async::sleep_until_tick(kForgetDeliveriesEvery);
    deliveries_.forget_ended(notifier_.router(), clock_.now().wall);
  }
}

Task<> Notifications::check_fleet() {
  while (true) {
    co_await async::sleep_for(store::FleetMember::kReportEvery);
    const auto& fleet = *parts_.state.fleet();
    for (auto& [rule, findings] : standby::fleet_findings(fleet.members(), fleet.failure()))
      monitor_alerts_.set_findings(rule, std::move(findings));
  }
}

Task<> Notifications::stop(Deadline deadline) {
  // At the same time: if the disk is full, messages that are being sent still need their time.
  std::vector<Task<>> last;
  last.push_back(parts_.state.flush(deadline));
  last.push_back(delivery_.stop(deadline));
  co_await async::when_all(std::move(last));
  co_await scope_.close();
}

Result<void> Notifications::check_reload(const AlertSettings& alerts) {
  if (alerts.enabled_channels().empty()) return {};
  if (parts_.state.path() == kInMemory)
    return Error{ErrorCode::kFailedPrecondition,
                 "adding the first channel requires a state.db, which is created at startup: "
                 "restart the monitor"};
  return check_transport(parts_.outbound);
}

Task<> Notifications::reload(AlertSettings alerts) {
  std::set<std::string, std::less<>> sections;
  for (const auto& change : config::diff(alerts_, alerts))
    sections.insert(change.path.substr(0, change.path.find_first_of(".[")));
  const bool channels_changed = sections.contains("delivery") || sections.contains("channels") ||
                                std::ranges::any_of(notify::registry(), [&](const auto& row) {
                                  return sections.contains(row.name);
                                });
  if (alerts_.cluster_labels != alerts.cluster_labels) sections.insert("routing");
  alerts_ = std::move(alerts);
  digest_.set_options(digest_options(alerts_.delivery));
  if (!channels_changed && !sections.contains("routing")) co_return;

  // The routes were checked when the configuration was read.
  if (auto routing = alerts_.routes()) notifier_.reload(*std::move(routing));
  if (!channels_changed) co_return;
  co_await delivery_.reload(delivery_options(alerts_));
}

void Notifications::send_once(std::vector<CoverageNotice> notices) {
  for (auto& notice : notices)
    scope_.spawn("notice of lost coverage", deliver_notice(std::move(notice)));
}

// Not through the outbox: after the reload, the channel may no longer exist.
Task<> Notifications::deliver_notice(CoverageNotice notice) {
  for (std::chrono::seconds wait = 2s;; wait *= 2) {
    const auto outcome = co_await send_notice(notice, parts_.outbound);
    if (outcome.delivered()) co_return;
    if (outcome.kind == notify::Outcome::Kind::kRejected || wait > kLongestNoticeBackoff) {
      parts_.logger.error("a channel was not told that it no longer receives some alerts",
                          {{"channel", notice.message.channel}, {"why", outcome.why}});
      co_return;
    }
    co_await async::sleep_for(wait);
  }
}

void Notifications::start_heartbeat(std::function<std::vector<notify::ClusterStatus>()> clusters) {
  if (!alerts_.heartbeat.enabled) return;
  heartbeat_ = std::make_unique<notify::Heartbeat>(alerts_.heartbeat, parts_.outbound,
                                                   parts_.registry, parts_.logger);
  auto checked = [this, clusters = std::move(clusters)] {
    auto all = clusters();
    const bool cannot_save =
        parts_.state.unusable() || writer().failing_for(clock_.now().steady) >= kMaxWithoutSaving;
    if (!all.empty() && cannot_save) {
      all.front().state = notify::ClusterStatus::State::kUnwatched;
      all.front().why = "state.db cannot be written: alerts will be lost if the monitor restarts";
    }
    return all;
  };
  scope_.spawn("heartbeat", heartbeat_->run(std::move(checked)));
}

void Notifications::send(const notify::ClusterChange& change, store::Change with) {
  std::set<std::string> routed;
  const auto& routing = notifier_.router().options();
  auto labels = routing.labels_of(change.cluster);
  // A route for the label of another cluster does not get the changes of this one.
  for (const auto& [cluster, others] : routing.cluster_labels) {
    for (const auto& [name, value] : others) labels.try_emplace(name);
  }
  alert::add_channels_of_cluster(routing.root, change.cluster, routed, std::move(labels));
  for (const auto& channel : alerts_.enabled_channels()) {
    if (channel.type->name != "pagerduty" || !channel.options->pagerduty.changes) continue;
    // The section has always received the changes of all clusters.
    if (!channel.is_section() && !routed.contains(channel.name)) continue;
    with.notifications.emplace_back(notify::message_of(change, clock_.now().wall)).channel =
        channel.name;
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
  if (done && shared_queue_) shared_queue_->report_now();
  return done;
}

Result<void> Notifications::add_note(std::string_view incident, model::IncidentNote note) {
  return notifier_.add_note(incident, std::move(note));
}

void Notifications::set_outcome(std::string_view incident, alert::IncidentOutcome outcome) {
  notifier_.set_outcome(incident, std::move(outcome));
}

Task<Result<store::AlertHistoryPage>> Notifications::history(store::AlertHistoryQuery query) {
  return parts_.state.store().history(std::move(query));
}

Task<Result<std::vector<store::Attempt>>> Notifications::attempts(store::AttemptQuery query) {
  return parts_.state.store().attempts(std::move(query));
}

Task<Result<notify::TestMessageResult>> Notifications::send_test_message(std::string channel,
                                                                         Deadline deadline) {
  return delivery_.send_test_message(std::move(channel), tested_cluster_, deadline);
}

Task<Result<std::vector<store::DeadLetter>>> Notifications::dead_letters(std::size_t limit) {
  return outbox().dead_letters(limit);
}

Task<Result<void>> Notifications::retry_dead_letter(std::string id) {
  const auto revived = co_await outbox().requeue(std::move(id));
  if (revived) delivery_.wake();
  co_return revived;
}

Task<Result<void>> Notifications::drop_dead_letter(std::string id) {
  return outbox().drop(std::move(id));
}

}  // namespace etcdmon::app
