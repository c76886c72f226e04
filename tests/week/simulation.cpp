#include "week/simulation.hpp"

#include <algorithm>
#include <type_traits>

#include "async/run_on.hpp"
#include "notify/former_pagers.hpp"
#include "notify/sending/daily_digest.hpp"
#include "notify/sending/digest_time.hpp"
#include "store/replacement.hpp"

namespace etcdmon::week {

namespace {

constexpr std::chrono::minutes kDigestAt = 9h;

template <class T>
T value_of(Result<T> result) {
  if (!result) throw std::runtime_error(result.error().message);
  if constexpr (!std::is_void_v<T>) return *std::move(result);
}

Task<bool> ready(bool value) {
  co_return value;
}

}  // namespace

Simulation::Simulation(const std::string& first, std::size_t count)
    : shop(first), clusters_{&shop, &users, &ledger} {
  clusters_.resize(count);
  settings.pagerduty.enabled = true;
  settings.slack.enabled = true;
  settings.email.enabled = true;
  settings.webhook.enabled = true;
  settings.external_url = "https://monitor.example.com";
  start_notifier();
  run(1min);
}

void Simulation::start_notifier() {
  notifier_ = std::make_unique<notify::AlertNotifier>(
      [this](store::Change change) { save_and_send(std::move(change)); }, clock_,
      value_of(settings.routes()));
}

void Simulation::run(Duration duration) {
  auto& now = clock_.time;
  const auto end = now.steady + duration;
  while (now.steady < end) {
    auto next = std::min(end, notifier_->router().next_due().value_or(end));
    for (const auto* cluster : clusters()) next = std::min(next, cluster->next_observation());
    next = std::max(next, now.steady + 1ms);
    now.wall += next - now.steady;
    now.steady = next;
    for (auto* cluster : clusters()) {
      if (cluster->next_observation() > next && next < end) continue;
      auto input = cluster->observe(next);
      // Notifications are compared with the truth as soon as they are sent.
      truth_.observe(*cluster, now.wall);
      const auto events = cluster->evaluate(std::move(input), *notifier_);
      history_.insert(history_.begin(), events.rbegin(), events.rend());
    }
    notifier_->route();
    send_digest();
  }
}

void Simulation::send_digest() {
  if (now() < next_digest_) return;
  const auto previous = [](WallTime at) {
    return notify::last_digest_time(kDigestAt, TimeZone::utc(), at - 1ns);
  };
  next_digest_ = previous(now() + std::chrono::days(1));
  if (previous(now()) <= last_digest_) return;
  const notify::DigestInput input{.routing = notifier_->router().options(),
                                  .silences = notifier_->router().silences(),
                                  .last = last_digest_,
                                  .previous = previous};
  save_and_send({.notifications = notify::make_digest(input, history_, now())});
  last_digest_ = now();
}

void Simulation::run_until(std::chrono::minutes time_of_day) {
  const auto today = now() - std::chrono::floor<std::chrono::days>(now());
  const Duration left = time_of_day - today;
  run(left > Duration(0) ? left : left + std::chrono::days(1));
}

void Simulation::save_and_send(store::Change change) {
  for (const auto& [kind, key] : change.remove) records_.erase({kind, key});
  for (const auto& render : change.render) change.put.push_back(render());
  for (auto& record : change.put) records_[{record.kind, record.key}] = std::move(record.body);
  for (auto& notification : change.notifications) {
    if (pager_refuses_since_ && notification.channel.starts_with("pagerduty"))
      wait_for_pager(std::move(notification));
    else
      deliver(std::move(notification));
  }
}

void Simulation::deliver(model::Notification notification) {
  if (notify::is_for_former_pager(notification, notifier_->router().options()))
    return redirect(std::move(notification));
  if (notification.alerts.front().rule != notify::kPageLeftOpen)
    check_.receive(notification, now());
  inbox_.receive(settings, std::move(notification), now());
}

void Simulation::redirect(model::Notification notification) {
  const notify::ResolvePages resolve = [this](const model::Notification& resolved) {
    const auto pager = former_pagers_.find(resolved.destination);
    if (pager != former_pagers_.end()) inbox_.services().page(pager->second, resolved, now());
    return ready(pager != former_pagers_.end());
  };
  Loop loop{1};
  auto redirecting =
      notify::redirect(std::move(notification), notifier_->router().options(), resolve, now());
  for (auto& each : run_on(loop, std::move(redirecting))) deliver(std::move(each));
}

// As store::Outbox::push().
void Simulation::wait_for_pager(model::Notification notification) {
  const auto newest =
      std::ranges::find_if(waiting_.rbegin(), waiting_.rend(), [&](const auto& each) {
        return each.channel == notification.channel && each.dedup_key == notification.dedup_key;
      });
  const bool is_replaced = newest != waiting_.rend() && newest->status == notification.status &&
                           store::can_replace(*newest, notification);
  if (!is_replaced) return waiting_.push_back(std::move(notification));
  notification.kind = std::min(notification.kind, newest->kind);
  *newest = std::move(notification);
}

void Simulation::acknowledge(const std::string& cluster, const std::string& user) {
  check_.acknowledge(cluster, now());
  truth_.acknowledge(cluster, user, now());
  for (const auto& [id, record] : records_) {
    if (id.first != store::Kind::kAlert) continue;
    const auto* const alert = notifier_->router().find_firing(id.second);
    if (alert == nullptr || alert->cluster != cluster) continue;
    value_of(notifier_->acknowledge(
        {.alert_id = id.second, .by = user, .comment = {}, .at = now(), .until = {}}));
  }
}

void Simulation::silence(const std::string& matcher, Duration duration) {
  check_.mute({}, matcher.substr(matcher.find('=') + 1), now(), now() + duration);
  value_of(notifier_->add_silence({.id = {},
                                   .matchers = value_of(promql::parse_matchers({matcher})),
                                   .starts_at = now(),
                                   .ends_at = now() + duration,
                                   .created_by = "ann",
                                   .comment = {}}));
}

void Simulation::reload() {
  notifier_->reload(value_of(settings.routes()));
}

std::vector<store::Record> Simulation::saved(store::Kind kind) const {
  std::vector<store::Record> records;
  for (const auto& [key, body] : records_) {
    if (key.first == kind) records.push_back({kind, key.second, body});
  }
  return records;
}

void Simulation::change_pager(bool name, bool key) {
  const auto number = std::to_string(++pager_changes_);
  if (settings.channels.empty()) {
    auto& channel = settings.channels.emplace_back();
    channel.name = channel.type = "pagerduty";
    channel.pagerduty = settings.pagerduty;
    settings.pagerduty.enabled = false;
  }
  auto& channel = settings.channels.front();
  former_pagers_.emplace(channel.pagerduty.pager().destination, channel.pagerduty);
  if (name) channel.name = "pagerduty-" + number;
  if (!key) return;
  channel.pagerduty.routing_key = Secret("key-" + number);
  new_beginnings_.push_back(now());
}

void Simulation::lose_state() {
  records_.clear();
  waiting_.clear();
  inbox_.services().name_all();
  new_beginnings_.push_back(now());
  start_again(true);
}

void Simulation::restart() {
  start_again(false);
}

void Simulation::start_again(bool is_state_lost) {
  former_pagers_.clear();
  restarts_.push_back(now());
  // Rules wait for their data.
  check_.mute({}, {}, now(), now() + 2min);
  start_notifier();
  auto notified = saved(store::Kind::kNotified);
  for (auto& group : saved(store::Kind::kGroup)) notified.push_back(std::move(group));
  const notify::AlertNotifier::Saved before{
      .alerts = value_of(notify::AlertNotifier::Saved::parse_alerts(saved(store::Kind::kAlert))),
      .notified = std::move(notified),
      .silences = saved(store::Kind::kSilence),
      .acknowledgements = saved(store::Kind::kAcknowledgement),
      .incidents =
          value_of(notify::AlertNotifier::Saved::parse_incidents(saved(store::Kind::kIncident))),
      .running_until = now(),
      .is_state_lost = is_state_lost,
      .state_lost_at = notify::AlertNotifier::Saved::find_state_loss(saved(store::Kind::kMonitor))};
  for (auto* cluster : clusters())
    cluster->restore(notifier_->load_alerts(before, cluster->name()), clock_.time);
  value_of(notifier_->restore(before, now()));
}

void Simulation::refuse_pages(bool refuses) {
  if (refuses) {
    pager_refuses_since_ = pager_refuses_since_.value_or(now());
    return;
  }
  if (pager_refuses_since_) check_.mute("pagerduty", {}, *pager_refuses_since_, now());
  pager_refuses_since_.reset();
  for (auto& notification : std::exchange(waiting_, {})) deliver(std::move(notification));
}

}  // namespace etcdmon::week
