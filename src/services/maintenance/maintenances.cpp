#include "maintenance/maintenances.hpp"

#include <algorithm>
#include <chrono>

#include <fmt/format.h>

#include "alert/engine_state.hpp"
#include "alert/maintenance/expected_alerts.hpp"
#include "alert/maintenance/progress.hpp"
#include "base/units.hpp"
#include "maintenance/maintenance_record.hpp"

namespace etcdmon::maintenance {

using model::EventKind;
using model::Maintenance;

namespace {

constexpr std::string_view kRecordPrefix = "maintenance/";
constexpr std::size_t kMostEnded = 20;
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

model::MaintenancePtr Maintenances::running(const std::string& cluster) {
  const auto found = clusters_.find(cluster);
  const auto* const current = found == clusters_.end() ? nullptr : current_of(found->second);
  const auto now = clock_.now().wall;
  if (current == nullptr || now < current->starts_at) return nullptr;
  if (now < current->until) return std::make_shared<const Maintenance>(*current);
  finish(cluster, found->second, {});
  return nullptr;
}

void Maintenances::update(const model::ClusterView& view) {
  if (!view.maintenance) return;
  auto& [name, cluster] = *clusters_.find(view.cluster);
  auto* const current = &(cluster.all.back() = *view.maintenance);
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
  const auto now = clock_.now().wall;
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
  alert::follow(*view, parts_.repair_in_progress(wanted.cluster), planned);
  if (const auto* const access = parts_.access(wanted.cluster))
    planned.steps = alert::planned_steps(*view, planned, *access);
  return planned;
}

Result<Maintenance> Maintenances::start(const interfaces::NewMaintenance& wanted) {
  ETCDMON_TRY(auto planned, plan(wanted));
  auto& cluster = clusters_[wanted.cluster];
  if (const auto* const other = current_of(cluster))
    return Error{
        ErrorCode::kFailedPrecondition,
        fmt::format("{} already has a maintenance by {} until {}: end or extend it; its id is {}",
                    wanted.cluster, other->by, to_rfc3339(other->until), other->id)};
  planned.id = alert::fingerprint(wanted.cluster, to_rfc3339(clock_.now().wall), wanted.by);
  cluster.all.push_back(planned);
  if (cluster.all.size() > kMostEnded) cluster.all.erase(cluster.all.begin());
  cluster.members = {};
  cluster.cluster = {};
  cluster.is_announced = false;
  // Alerts that the work causes may fire before the next view.
  if (planned.is_running(clock_.now().wall)) set_mutes(planned, cluster);
  save(wanted.cluster, cluster);
  return planned;
}

Result<std::pair<std::string, Maintenances::Cluster*>> Maintenances::find(std::string_view id) {
  for (auto& [name, cluster] : clusters_) {
    if (std::ranges::find(cluster.all, id, &Maintenance::id) == cluster.all.end()) continue;
    const auto* const current = current_of(cluster);
    if (current != nullptr && current->id == id) return std::pair(name, &cluster);
    return Error{ErrorCode::kFailedPrecondition, fmt::format("the maintenance {} has ended", id)};
  }
  return Error{ErrorCode::kNotFound, fmt::format("there is no maintenance \"{}\"", id)};
}

Result<Maintenance> Maintenances::extend(std::string_view id, WallTime until) {
  ETCDMON_TRY(const auto found, find(id));
  auto& current = *current_of(*found.second);
  if (auto checked = check_end(current.starts_at, until, clock_.now().wall); !checked)
    return std::move(checked).error();
  current.until = until;
  if (current.is_running(clock_.now().wall)) set_mutes(current, *found.second);
  save(found.first, *found.second);
  return current;
}

Result<Maintenance> Maintenances::end(std::string_view id, std::string by) {
  ETCDMON_TRY(const auto found, find(id));
  finish(found.first, *found.second, std::move(by));
  return found.second->all.back();
}

void Maintenances::finish(const std::string& name, Cluster& cluster, std::string by) {
  auto& current = *current_of(cluster);
  const auto now = clock_.now().wall;
  current.ended_at = std::min(now, current.until);
  current.ended_by = std::move(by);
  end_mute(cluster.members);
  end_mute(cluster.cluster);
  save(name, cluster);
  if (now < current.starts_at) return;
  publish(EventKind::kMaintenanceEnded, current,
          current.ended_by.empty()
              ? fmt::format("The maintenance of {} has ended.", name)
              : fmt::format("The maintenance of {} was ended by {}.", name, current.ended_by));
}

void Maintenances::set_mutes(const Maintenance& maintenance, Cluster& cluster) {
  auto expected = alert::expected_alerts(maintenance, clock_.now().wall);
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
                  .at = clock_.now().wall});
}

}  // namespace etcdmon::maintenance
