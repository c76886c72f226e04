#include "notify/former_pagers.hpp"

#include <algorithm>
#include <chrono>

#include <fmt/format.h>

#include "alert/engine/engine_state.hpp"
#include "base/printable_text.hpp"
#include "notify/text.hpp"

namespace etcdmon::notify {

namespace {

using model::Notification;

constexpr std::chrono::seconds kFormerPagerTimeout{5};
constexpr std::size_t kDrainedAtOnce = 5;
constexpr std::chrono::minutes kDrainLease{1};

// The channel of that name, or else one that gets the alert now, preferably a pager. Empty: none.
std::string successor_of(const std::string& channel, const model::NotifiedAlert& alert,
                         const alert::RoutingOptions& routing) {
  if (routing.channels.contains(channel) && routing.filter_of(channel).enabled) return channel;
  auto labels = alert.labels;
  for (const auto& [name, value] : routing.labels_of(alert.cluster)) labels[name] = value;
  std::string successor;
  for (const auto* route : alert::routes_for(routing.root, labels)) {
    for (const auto& name : route->channels) {
      if (routing.filter_of(name).keeps_incidents) return name;
      if (successor.empty()) successor = name;
    }
  }
  return successor;
}

Notification notice_about(const NotifiedIncident& page, const Notification& resolved,
                          const alert::RoutingOptions& routing, WallTime now) {
  const auto& cause = page.cause();
  Notification notice;
  notice.channel = successor_of(resolved.channel, cause, routing);
  notice.created_at = now;
  auto& shown = notice.alerts.emplace_back();
  shown.id = alert::fingerprint(resolved.destination, kPageLeftOpen, page.key);
  shown.incident_id = cause.incident_id;
  shown.cluster = cause.cluster;
  shown.rule = kPageLeftOpen;
  shown.severity = model::Severity::kInfo;
  shown.summary = fmt::format(
      "Close the page {} ({} in {}) by hand: it was sent with the previous key of the channel {}.",
      page.key, cause.rule, cause.cluster, resolved.channel);
  shown.detail = "Last state of that page: " + cause.summary;
  shown.next.text =
      "Close the page in the service that had the previous key. Then close this notice, which "
      "does not resolve by itself.";
  shown.labels = {{"alertname", shown.rule},
                  {"cluster", shown.cluster},
                  {"instance", shown.cluster},
                  {"page", page.key},
                  {"severity", "info"}};
  shown.starts_at = now;
  notice.group_key = notice.dedup_key = shown.id;
  return notice;
}

// Only the pages that it resolves.
Notification without_triggers(Notification notification) {
  std::vector<model::NotifiedAlert> resolved;
  for (const auto& page : pages_of(notification)) {
    if (page.resolved() && !page.fires_elsewhere()) resolved.push_back(page.cause());
  }
  notification.alerts = std::move(resolved);
  notification.status = model::NotificationStatus::kResolved;
  notification.kind = model::NotificationKind::kResolved;
  return notification;
}

}  // namespace

bool is_for_former_pager(const Notification& notification, const alert::RoutingOptions& routing) {
  return !notification.destination.empty() &&
         !routing.leads_to(notification.channel, notification.destination);
}

Task<std::vector<Notification>> redirect(Notification notification,
                                         const alert::RoutingOptions& routing, ResolvePages resolve,
                                         WallTime now) {
  std::vector<Notification> queued;
  if (const auto renamed = routing.channel_to(notification.destination)) {
    notification.channel = *renamed;
    queued.push_back(std::move(notification));
    co_return queued;
  }
  const auto resolved = without_triggers(std::move(notification));
  if (resolved.alerts.empty()) co_return queued;
  const bool is_delivered = co_await resolve(resolved);
  if (is_delivered) co_return queued;
  for (const auto& page : pages_of(resolved))
    queued.push_back(notice_about(page, resolved, routing, now));
  co_return queued;
}

void FormerPagers::remember(std::string destination, std::unique_ptr<Channel> channel) {
  channels_.try_emplace(std::move(destination), std::move(channel));
}

// In a shared queue, a trigger may come from a monitor that already has the next key. It is sent
// with this monitor's key, so that it is not lost.
bool FormerPagers::takes(const Notification& notification) const {
  return is_for_former_pager(notification, parts_.routing) &&
         (!parts_.is_outbox_shared || notification.status == model::NotificationStatus::kResolved);
}

Task<bool> FormerPagers::resolve(Notification notification) {
  const auto known = channels_.find(notification.destination);
  if (known == channels_.end()) co_return false;
  const auto channel = notification.channel;
  const auto deadline = parts_.clock.now().steady + kFormerPagerTimeout;
  auto printable = with_texts(std::move(notification), &printable_line);
  const auto outcome = co_await known->second->send(std::move(printable), deadline);
  if (!outcome.delivered())
    parts_.logger.warn("a page could not be resolved with the previous key of its channel",
                       {{"channel", channel}, {"why", outcome.why}});
  co_return outcome.delivered();
}

Task<Result<void>> FormerPagers::handle(Notification notification) {
  ResolvePages send = [this](Notification resolved) { return resolve(std::move(resolved)); };
  const auto now = parts_.clock.now().wall;
  auto queued = co_await redirect(std::move(notification), parts_.routing, std::move(send), now);
  for (const auto& each : queued) {
    if (each.alerts.front().rule == kPageLeftOpen)
      parts_.logger.warn("a page was left open", {{"what", each.alerts.front().summary}});
  }
  std::erase_if(queued, [](const Notification& each) { return each.channel.empty(); });
  if (queued.empty()) co_return Result<void>{};
  co_return co_await parts_.outbox.push(std::move(queued));
}

Task<std::size_t> FormerPagers::drain(std::string channel) {
  std::size_t drained = 0;
  auto claimed = co_await parts_.outbox.claim(std::move(channel), kDrainedAtOnce, kDrainLease);
  if (!claimed) co_return drained;
  for (auto& lease : claimed->leases) {
    store::Settlement settlement{.kind = store::Settlement::Kind::kReleased};
    if (takes(lease.notification)) {
      const auto handled = co_await handle(std::move(lease.notification));
      if (handled) settlement.kind = store::Settlement::Kind::kDelivered;
    }
    const bool leaves = settlement.kind == store::Settlement::Kind::kDelivered;
    // After a failure, the lease expires, and a later call tries again.
    const auto settled = co_await parts_.outbox.settle(lease.id, std::move(settlement));
    if (settled && leaves) ++drained;
  }
  co_return drained;
}

}  // namespace etcdmon::notify
