#include "maintenance/maintenances.hpp"

#include <algorithm>
#include <chrono>

#include <fmt/format.h>

#include "alert/engine/engine_state.hpp"
#include "alert/problem/maintenance/expected_alerts.hpp"
#include "alert/problem/maintenance/overlap.hpp"
#include "alert/problem/maintenance/progress.hpp"
#include "alert/problem/maintenance/shared_step.hpp"
#include "base/units.hpp"
#include "maintenance/maintenance_record.hpp"

namespace etcdmon::maintenance {

using model::EventKind;
using model::Maintenance;

namespace {

constexpr std::string_view kRecordPrefix = "maintenance/";
constexpr std::size_t kMostKept = 20;
constexpr std::size_t kMostUnsent = 200;
// A forgotten maintenance must not hide alerts for weeks.
constexpr std::chrono::hours kLongest{7 * 24};

Result<void> check_end(WallTime starts_at, WallTime until, WallTime now) {
  const auto wrong = [](std::string message) {
    return Error{ErrorCode::kInvalidArgument, std::move(message)};
  };
  if (until <= starts_at) return wrong("the maintenance ends before it starts");
  if (until <= now) return wrong("the maintenance has already ended");
  if (until - starts_at > kLongest) return wrong("a maintenance can last at most 7 days");
  return {};
}

Result<void> check_overlap(const std::vector<Maintenance>& all, const Maintenance& wanted,
                           WallTime now) {
  const auto* const other = alert::find_overlap(all, wanted);
  if (other == nullptr) return {};
  const auto what = other->is_running(now)
                        ? fmt::format("until {}: end or extend it", to_rfc3339(other->until))
                        : fmt::format("from {} until {}: choose other times, or cancel it",
                                      to_rfc3339(other->starts_at), to_rfc3339(other->until));
  return Error{ErrorCode::kFailedPrecondition,
               fmt::format("{} already has a maintenance by {} {}; its id is {}", other->cluster,
                           other->by, what, other->id)};
}

// The cluster's present state says nothing about a later time.
model::NextStop not_started() {
  return {.obstacle = model::StopObstacle::kNotKnown,
          .reason = "The maintenance has not started yet."};
}

std::string with_reason(std::string text, const std::string& reason) {
  return reason.empty() ? text + "." : fmt::format("{}: {}", text, reason);
}

}  // namespace

Result<void> Maintenances::load() {
  ETCDMON_TRY(const auto records, parts_.store.load(store::Kind::kMonitor));
  for (const auto& record : records) {
    if (!record.key.starts_with(kRecordPrefix)) continue;
    ETCDMON_TRY(auto saved, parse_maintenance(record.body));
    auto& cluster = clusters_[record.key.substr(kRecordPrefix.size())];
    cluster.all = std::move(saved.all);
    for (auto& each : cluster.all) {
      if (parts_.clock.now().wall < each.starts_at) each.next = not_started();
    }
    cluster.members.id = std::move(saved.members_silence);
    cluster.cluster.id = std::move(saved.cluster_silence);
    cluster.saved = record.body;
    cluster.is_announced = saved.is_announced;
  }
  return {};
}

Maintenance* Maintenances::current_of(Cluster& cluster) {
  return cluster.all.empty() || cluster.all.back().ended_at ? nullptr : &cluster.all.back();
}

void Maintenances::arrange(Cluster& cluster) {
  auto& all = cluster.all;
  const auto open = std::ranges::stable_partition(
      all, [](const Maintenance& each) { return each.ended_at.has_value(); });
  std::ranges::sort(open, std::greater(), &Maintenance::starts_at);
}

model::MaintenancePtr Maintenances::running(const std::string& cluster) {
  const auto found = clusters_.find(cluster);
  if (found == clusters_.end()) return nullptr;
  finish_expired(found->second);
  const auto* const current = current_of(found->second);
  if (current == nullptr || !current->is_running(parts_.clock.now().wall)) return nullptr;
  return std::make_shared<const Maintenance>(*current);
}

void Maintenances::update(const model::ClusterView& view) {
  if (!view.maintenance) return;
  auto& [name, cluster] = *clusters_.find(view.cluster);
  auto* const current = current_of(cluster);
  if (current == nullptr || current->id != view.maintenance->id) return;
  *current = *view.maintenance;
  if (!cluster.is_announced) {
    cluster.is_announced = true;
    // It may have been planned long ago.
    std::vector<std::string> ids;
    for (const auto& member : current->members) ids.push_back(to_hex(member.id));
    if (auto members = alert::choose_members(view, ids)) current->members = *std::move(members);
    publish(EventKind::kMaintenanceStarted, *current,
            with_reason(fmt::format("The maintenance of {} by {} has started", name, current->by),
                        current->reason));
  }
  set_mutes(*current, cluster);
  save(name, cluster);
}

void Maintenances::add(const model::AlertEvent& event) {
  using What = model::AlertEvent::What;
  const auto& alert = event.alert;
  const auto found = clusters_.find(alert.cluster);
  if (found == clusters_.end() || alert.severity == model::Severity::kInfo) return;
  auto* const current = current_of(found->second);
  if (current == nullptr || !current->is_running(event.at)) return;
  auto& unsent = current->unsent;
  const bool is_end = event.what == What::kResolved;
  const bool was_unsent = std::ranges::any_of(unsent, [&alert](const model::UnsentAlert& other) {
    return other.alert_id == alert.id && !other.is_resolved;
  });
  const bool is_news = is_end ? was_unsent : event.what == What::kFiring;
  if (!is_news || unsent.size() >= kMostUnsent ||
      !alert::is_expected(*current, alert.rule, alert.subject, event.at))
    return;
  unsent.push_back({.alert_id = alert.id,
                    .rule = alert.rule,
                    .subject = alert.subject,
                    .severity = alert.severity,
                    .is_resolved = is_end,
                    .text = alert.summary,
                    .at = event.at});
}

std::vector<Maintenance> Maintenances::maintenance() const {
  std::vector<Maintenance> all;
  for (const auto& [name, cluster] : clusters_)
    all.insert(all.end(), cluster.all.begin(), cluster.all.end());
  std::ranges::stable_sort(all, std::greater(), &Maintenance::starts_at);
  return all;
}

Result<Maintenance> Maintenances::plan(const interfaces::NewMaintenance& wanted) const {
  const auto now = parts_.clock.now().wall;
  if (auto checked = check_end(wanted.starts_at, wanted.until, now); !checked)
    return std::move(checked).error();
  const auto view = parts_.views.view(wanted.cluster);
  if (!view)
    return Error{ErrorCode::kUnavailable,
                 fmt::format("the members of {} are not known yet", wanted.cluster)};
  ETCDMON_TRY(auto members, alert::choose_members(*view, wanted.members));
  Maintenance planned{.id = {},
                      .cluster = wanted.cluster,
                      .members = std::move(members),
                      .starts_at = wanted.starts_at,
                      .until = wanted.until,
                      .by = wanted.by,
                      .reason = wanted.reason};
  if (now < planned.starts_at) {
    planned.next = not_started();
    return planned;
  }
  alert::follow(*view, parts_.repair_in_progress(wanted.cluster), planned);
  if (const auto* const access = parts_.access(wanted.cluster))
    planned.steps = alert::planned_steps(*view, planned, *access);
  if (const auto& lead = view->conclusion.lead) alert::yield_to_problem(*lead, now, planned);
  return planned;
}

Result<Maintenance> Maintenances::start(const interfaces::NewMaintenance& wanted) {
  ETCDMON_TRY(auto planned, plan(wanted));
  const auto now = parts_.clock.now().wall;
  auto& cluster = clusters_[wanted.cluster];
  finish_expired(cluster);
  if (auto checked = check_overlap(cluster.all, planned, now); !checked)
    return std::move(checked).error();
  if (cluster.all.size() >= kMostKept) {
    if (!cluster.all.front().ended_at)
      return Error{ErrorCode::kFailedPrecondition,
                   fmt::format("{} already has {} maintenances scheduled: cancel one first",
                               wanted.cluster, kMostKept)};
    cluster.all.erase(cluster.all.begin());
  }
  planned.id =
      alert::fingerprint(wanted.cluster, to_rfc3339(now) + to_rfc3339(wanted.starts_at), wanted.by);
  cluster.all.push_back(planned);
  arrange(cluster);
  if (cluster.all.back().id == planned.id) reset_progress(cluster);
  // Alerts that the work causes may fire before the next view.
  if (planned.is_running(now)) set_mutes(planned, cluster);
  save(wanted.cluster, cluster);
  return planned;
}

Result<Maintenance*> Maintenances::find(std::string_view id) {
  for (auto& [name, cluster] : clusters_) {
    const auto found = std::ranges::find(cluster.all, id, &Maintenance::id);
    if (found == cluster.all.end()) continue;
    if (!found->ended_at) return &*found;
    return Error{ErrorCode::kFailedPrecondition, fmt::format("the maintenance {} has ended", id)};
  }
  return Error{ErrorCode::kNotFound, fmt::format("there is no maintenance \"{}\"", id)};
}

Result<Maintenance> Maintenances::extend(std::string_view id, WallTime until) {
  ETCDMON_TRY(auto* const found, find(id));
  const auto now = parts_.clock.now().wall;
  auto& cluster = clusters_.at(found->cluster);
  auto extended = *found;
  extended.until = until;
  if (auto checked = check_end(extended.starts_at, until, now); !checked)
    return std::move(checked).error();
  if (auto checked = check_overlap(cluster.all, extended, now); !checked)
    return std::move(checked).error();
  found->until = until;
  if (extended.is_running(now)) set_mutes(extended, cluster);
  save(extended.cluster, cluster);
  return extended;
}

Result<Maintenance> Maintenances::end(std::string_view id, std::string by) {
  ETCDMON_TRY(auto* const found, find(id));
  return finish(*found, std::move(by));
}

Maintenance Maintenances::finish(Maintenance& maintenance, std::string by) {
  auto& cluster = clusters_.at(maintenance.cluster);
  const auto now = parts_.clock.now().wall;
  if (&maintenance == current_of(cluster)) reset_progress(cluster);
  maintenance.ended_at = std::min(now, maintenance.until);
  maintenance.ended_by = std::move(by);
  auto ended = maintenance;
  arrange(cluster);
  save(ended.cluster, cluster);
  if (now < ended.starts_at) return ended;
  publish(EventKind::kMaintenanceEnded, ended,
          ended.ended_by.empty() ? fmt::format("The maintenance of {} has ended.", ended.cluster)
                                 : fmt::format("The maintenance of {} was ended by {}.",
                                               ended.cluster, ended.ended_by));
  return ended;
}

void Maintenances::finish_expired(Cluster& cluster) {
  while (auto* const current = current_of(cluster)) {
    if (parts_.clock.now().wall < current->until) return;
    finish(*current, {});
  }
}

void Maintenances::reset_progress(Cluster& cluster) {
  for (auto* const mute : {&cluster.members, &cluster.cluster}) {
    end_mute(*mute);
    mute->id.clear();
  }
  cluster.is_announced = false;
}

void Maintenances::set_mutes(const Maintenance& maintenance, Cluster& cluster) {
  auto expected = alert::expected_alerts(maintenance, parts_.clock.now().wall);
  set_mute(maintenance, std::move(expected.of_members), cluster.members);
  set_mute(maintenance, std::move(expected.of_cluster), cluster.cluster);
}

void Maintenances::set_mute(const Maintenance& maintenance,
                            std::vector<promql::LabelMatcher> matchers, Mute& mute) {
  if (matchers.empty()) return end_mute(mute);
  auto wanted = to_rfc3339(maintenance.until);
  for (const auto& matcher : matchers) wanted += " " + matcher.text();
  if (wanted == mute.present) return;
  const auto added = parts_.alerts.add_silence(
      {.id = mute.id,
       .matchers = std::move(matchers),
       .starts_at = maintenance.starts_at,
       .ends_at = maintenance.until,
       .created_by = maintenance.by,
       .comment = with_reason(fmt::format("Maintenance {}", maintenance.id), maintenance.reason)});
  if (!added) {
    parts_.logger.warn("alerts caused by a maintenance could not be silenced",
                       {{"cluster", maintenance.cluster}, {"why", added.error().message}});
    return;
  }
  mute = {.id = added->id, .present = std::move(wanted)};
}

void Maintenances::end_mute(Mute& mute) {
  // It may have ended by itself.
  if (!mute.id.empty()) static_cast<void>(parts_.alerts.expire_silence(mute.id));
  mute.present.clear();
}

void Maintenances::save(const std::string& name, Cluster& cluster) {
  auto record = to_json(MaintenanceRecord{.all = cluster.all,
                                          .members_silence = cluster.members.id,
                                          .cluster_silence = cluster.cluster.id,
                                          .is_announced = cluster.is_announced});
  if (record == cluster.saved) return;
  cluster.saved = record;
  parts_.writer.add(
      store::Change{.put = {{store::Kind::kMonitor, fmt::format("{}{}", kRecordPrefix, name),
                             std::move(record)}}});
}

void Maintenances::publish(EventKind kind, const Maintenance& maintenance, std::string text) {
  parts_.publish({.kind = kind,
                  .severity = model::Severity::kInfo,
                  .cluster = maintenance.cluster,
                  .subject = maintenance.cluster,
                  .text = std::move(text),
                  .at = parts_.clock.now().wall});
}

}  // namespace etcdmon::maintenance
