#include "standby/orphaned_alerts.hpp"

#include <algorithm>
#include <chrono>
#include <map>
#include <utility>

#include <fmt/format.h>

#include "alert/problem/record/restored_alerts.hpp"
#include "alert/routing/monitor_routes.hpp"
#include "notify/sending/notified_records.hpp"
#include "store/alert_json.hpp"

namespace etcdmon::standby {

namespace {

// A monitor that has just started has not found all problems yet.
constexpr std::chrono::seconds kOrphansAfterStart{30};
// Longer than a resolved notification is delayed by flapping or by a mute time.
constexpr std::chrono::hours kMaxResolveDelay{7 * 24};

// What the active monitor has left open on one channel.
struct OpenOnChannel {
  std::set<std::string> dedup_keys{};
  std::set<std::string> incidents{};
  std::map<std::string, model::NotifiedAlert> alerts{};  ///< by id
};

OpenOnChannel open_on(const std::string& channel, const alert::NotificationRouter& router,
                      WallTime now) {
  OpenOnChannel open;
  for (const auto& each : router.open_incidents(now))
    if (std::ranges::find(each.channels, channel) != each.channels.end())
      open.dedup_keys.insert(each.dedup_key);
  for (const auto& each : router.firing_on(channel)) {
    open.incidents.insert(each.incident);
    open.alerts.emplace(each.id, each);
  }
  return open;
}

OrphanAction decide_about_orphan(const model::Notification& orphan, const OpenOnChannel& open,
                                 const std::set<std::string>& active) {
  const auto is_sent_too = [&open](const model::NotifiedAlert& alert) {
    const auto own = open.alerts.find(alert.id);
    return own != open.alerts.end() && own->second.incident == alert.incident &&
           own->second.page == alert.page;
  };
  const auto persists = [&](const model::NotifiedAlert& alert) {
    return active.contains(alert.id) || open.incidents.contains(alert.incident);
  };
  if (open.dedup_keys.contains(orphan.dedup_key))
    return std::ranges::all_of(orphan.alerts, is_sent_too) ? OrphanAction::kDrop
                                                           : OrphanAction::kWait;
  return std::ranges::any_of(orphan.alerts, persists) ? OrphanAction::kWait : OrphanAction::kSend;
}

std::set<std::string> ids_of_active_alerts(const std::vector<store::Record>& records) {
  std::set<std::string> ids;
  for (const auto& record : records) {
    const auto alert = store::parse_alert(record.body);
    if (alert && alert->state != model::AlertState::kResolved) ids.insert(alert->id);
  }
  return ids;
}

// Returns the ids of those that are done.
Task<std::vector<std::int64_t>> send_due_orphans(const SharedState& state,
                                                 const alert::NotificationRouter& router) {
  std::vector<std::int64_t> done;
  auto orphans = co_await state.fleet.orphans();
  if (!orphans || orphans->empty()) co_return done;
  const auto records = co_await state.store.records(store::Kind::kAlert);
  if (!records) co_return done;
  const auto now = SystemClock{}.now().wall;
  const auto actions = decide_about_orphans(*orphans, router, ids_of_active_alerts(*records), now);
  store::Change change;
  for (std::size_t i = 0; i < actions.size(); ++i) {
    auto& [id, notification] = (*orphans)[i];
    if (actions[i] != OrphanAction::kWait) done.push_back(id);
    if (actions[i] != OrphanAction::kSend) continue;
    notification.created_at = now;
    for (auto& alert : notification.alerts)
      if (!alert.ends_at) alert.ends_at = now;
    change.notifications.push_back(std::move(notification));
  }
  if (!change.empty()) state.writer.add(std::move(change));
  co_return done;
}

}  // namespace

std::vector<model::Notification> orphans_of(const store::UnsharedDeliveries& sent,
                                            alert::RoutingOptions routing, Now now) {
  alert::NotificationRouter router(alert::with_monitor_routes(std::move(routing), {}));
  // Without alerts, all of its problems end.
  alert::RestoredAlerts none;
  if (auto read = notify::parse_notified(sent.notified, now, router.options())) {
    for (const auto& [id, problem] : read->problems) none.problems.restore(*problem.record);
    router.restore({.problems = std::move(read->problems)}, now);
  }
  router.note_problems(none.problems.step({{}, none.alerts, none.incidents}, now), now);
  auto orphans = sent.queued;
  for (auto due = router.next_due(); due && *due - now.steady < kMaxResolveDelay;
       due = router.next_due()) {
    const auto delay = std::max(*due - now.steady, Duration::zero());
    for (auto& each : router.step({now.steady + delay, now.wall + delay}).notifications) {
      for (auto& alert : each.alerts) {
        if (alert.ends_at < now.wall) continue;
        // Only the active monitor will know when it ends.
        alert.ends_at.reset();
        alert.summary = fmt::format(
            "The alert {} of {} has ended. It was sent by a monitor that is now a standby.",
            alert.rule, alert.cluster);
      }
      orphans.push_back(std::move(each));
    }
  }
  std::erase_if(orphans, [&sent](const model::Notification& each) {
    return each.status != model::NotificationStatus::kResolved ||
           !sent.keys.contains({each.channel, each.dedup_key});
  });
  return orphans;
}

std::vector<OrphanAction> decide_about_orphans(const std::vector<store::Orphan>& orphans,
                                               const alert::NotificationRouter& router,
                                               const std::set<std::string>& active, WallTime now) {
  std::map<std::string, OpenOnChannel> by_channel;
  std::vector<OrphanAction> actions;
  for (const auto& orphan : orphans) {
    const auto& channel = orphan.notification.channel;
    const auto [open, is_new] = by_channel.try_emplace(channel);
    if (is_new) open->second = open_on(channel, router, now);
    actions.push_back(decide_about_orphan(orphan.notification, open->second, active));
  }
  return actions;
}

Task<> resolve_orphans(SharedState state, const alert::NotificationRouter& router) {
  co_await async::sleep_for(kOrphansAfterStart);
  std::vector<std::int64_t> done;
  while (true) {
    if (done.empty()) done = co_await send_due_orphans(state, router);
    if (!done.empty()) {
      // In this order, a crash repeats a notification and does not lose it.
      auto finished = co_await state.saved();
      if (finished) finished = co_await state.fleet.remove_orphans(done);
      if (finished) done.clear();
    }
    co_await async::sleep_for(store::FleetMember::kReportEvery);
  }
}

}  // namespace etcdmon::standby
