#include "notify/sending/alert_notifier.hpp"

#include <algorithm>
#include <iterator>
#include <memory>
#include <tuple>
#include <utility>

#include "alert/routing/monitor_routes.hpp"
#include "alert/rule.hpp"
#include "alert/rules/about_monitor.hpp"
#include "base/rfc3339.hpp"
#include "notify/sending/alert_records.hpp"
#include "store/alert_json.hpp"
#include "store/run_marks.hpp"

namespace etcdmon::notify {

namespace {

// The router needs events at once, and new values this often.
constexpr std::chrono::seconds kUpdateValuesEvery{10};
// The key of a record of the kind kMonitor.
constexpr std::string_view kStateLostAt = "pages_forgotten_at";
// A faster restart of the monitor does not change the length of a problem noticeably.
constexpr std::chrono::seconds kShortestGap{5};
// In one step; about two milliseconds.
constexpr std::size_t kMostValuesAtOnce = 250;

// Thousands of alerts of user rules are updated in turns instead.
bool is_kept_current(const model::Alert& alert, const alert::EngineState& state) {
  return state.size() <= kMostValuesAtOnce || alert::find_rule(alert.rule) != nullptr;
}

template <class T>
void add_record(T value, store::Change& change) {
  auto shared = std::make_shared<const T>(std::move(value));
  change.render.emplace_back([shared = std::move(shared)] { return record_of(*shared); });
}

// The engine that an alert of this rule belongs to.
std::string owner_of(const std::string& cluster, std::string_view rule) {
  const bool is_own = cluster == alert::kThisMonitor && alert::is_about_monitor(rule);
  return is_own ? AlertNotifier::kNoCluster : cluster;
}

std::string owner_of(const model::Alert& alert) {
  return owner_of(alert.cluster, alert.rule);
}

std::vector<alert::IncidentRecord> open_incidents_of(const AlertNotifier::Saved& saved,
                                                     const auto& is_owner) {
  std::vector<alert::IncidentRecord> open;
  for (const auto& record : saved.incidents) {
    const auto& incident = record.incident;
    if (!incident.ended_at && is_owner(owner_of(incident.cluster, incident.effect.rule)))
      open.push_back(record);
  }
  return open;
}

}  // namespace

AlertNotifier::AlertNotifier(Save save, const Clock& clock, alert::RoutingOptions routing,
                             store::AlertHistory history)
    : save_(std::move(save)),
      clock_(clock),
      configured_(std::move(routing)),
      router_(alert::with_monitor_routes(configured_, {})),
      history_(std::move(history)) {}

Result<AlertNotifier::Saved> AlertNotifier::Saved::read(store::StateStore& store) {
  Saved saved;
  ETCDMON_TRY(const auto alerts, store.load(store::Kind::kAlert));
  ETCDMON_TRY(saved.alerts, parse_alerts(alerts));
  ETCDMON_TRY(saved.groups, store.load(store::Kind::kGroup));
  ETCDMON_TRY(saved.silences, store.load(store::Kind::kSilence));
  ETCDMON_TRY(saved.acknowledgements, store.load(store::Kind::kAcknowledgement));
  ETCDMON_TRY(const auto incidents, store.load(store::Kind::kIncident));
  ETCDMON_TRY(saved.incidents, parse_incidents(incidents));
  ETCDMON_TRY(const auto marks, store::load_run_marks(store));
  saved.running_until = marks.running_until;
  ETCDMON_TRY(const auto others, store.load(store::Kind::kMonitor));
  saved.state_lost_at = Saved::find_state_loss(others);
  for (const auto& record : others) {
    auto released = parse_released_alert(record);
    if (!released) continue;
    saved.alerts[owner_of(released->alert)].push_back(released->alert);
    saved.released.push_back(*std::move(released));
  }
  return saved;
}

std::optional<WallTime> AlertNotifier::Saved::find_state_loss(
    const std::vector<store::Record>& records) {
  const auto found = std::ranges::find(records, kStateLostAt, &store::Record::key);
  if (found == records.end()) return std::nullopt;
  const auto at = parse_rfc3339(found->body);
  return at ? std::optional<WallTime>(*at) : std::nullopt;
}

Result<AlertNotifier::Saved::Alerts> AlertNotifier::Saved::parse_alerts(
    const std::vector<store::Record>& records) {
  Alerts alerts;
  for (const auto& record : records) {
    ETCDMON_TRY(auto alert, store::parse_alert(record.body));
    // Its problem may have ended since it was saved.
    alert.evidence = model::Evidence::kAssumed;
    alerts[owner_of(alert)].push_back(std::move(alert));
  }
  return alerts;
}

Result<std::vector<alert::IncidentRecord>> AlertNotifier::Saved::parse_incidents(
    const std::vector<store::Record>& records) {
  std::vector<alert::IncidentRecord> incidents;
  for (const auto& record : records) {
    ETCDMON_TRY(auto incident, parse_incident(record));
    incidents.push_back(std::move(incident));
  }
  return incidents;
}

alert::RestoredAlerts AlertNotifier::load_alerts(const Saved& saved, const std::string& cluster) {
  const auto now = clock_.now();
  const auto found = saved.alerts.find(cluster);
  if (found == saved.alerts.end()) return {};
  alert::EngineState state;
  for (const auto& alert : found->second) {
    // The wall clock may have been set back since.
    const auto waited = std::max(now.wall - alert.pending_since, Duration::zero());
    // The time in which the monitor did not run is no evidence for a pending alert.
    const auto seen = std::max(alert.pending_since, saved.running_until.value_or(WallTime::min()));
    const auto unseen = alert.state == model::AlertState::kPending
                            ? std::max(now.wall - seen, Duration::zero())
                            : Duration::zero();
    alert::AlertRecord restored{
        .alert = alert, .pending_since = now.steady - waited, .last_found = now.steady - unseen};
    if (alert.state == model::AlertState::kFiring && saved.running_until &&
        now.wall - seen >= kShortestGap)
      restored.unobserved_since = std::max(seen, alert.returned_at.value_or(seen));
    // The wait for a higher severity starts again.
    for (std::size_t s = 0; s <= static_cast<std::size_t>(restored.alert.severity); ++s)
      restored.held_since[s] = restored.pending_since;
    alert::add_cluster_labels(restored.alert, router_.options().labels_of(alert.cluster));
    state.emplace(alert.id, std::move(restored));
    saved_[cluster].ids.insert(alert.id);
  }
  alert::IncidentBook incidents;
  const auto is_its_own = [&cluster](const std::string& owner) { return owner == cluster; };
  incidents.restore(open_incidents_of(saved, is_its_own), state, now);
  for (const auto& [id, record] : state) loaded_.joined.emplace(id, record.alert.incident);
  std::ranges::move(incidents.take_changes(), std::back_inserter(loaded_.changed));
  return {std::move(state), std::move(incidents)};
}

void AlertNotifier::end_orphaned_incidents(const Saved& saved, Now now) {
  const auto has_no_alerts = [this](const std::string& owner) { return !saved_.contains(owner); };
  alert::IncidentBook orphaned;
  alert::EngineState none;
  orphaned.restore(open_incidents_of(saved, has_no_alerts), none, now);
  router_.note_incidents(orphaned.take_changes(), now);
}

std::vector<model::Alert> AlertNotifier::find_active(const Saved::Alerts& saved,
                                                     store::Change& outdated) const {
  std::vector<model::Alert> active;
  for (const auto& [cluster, alerts] : saved) {
    for (const auto& alert : alerts) {
      if (!saved_.contains(cluster))
        outdated.remove.push_back({store::Kind::kAlert, alert.id});
      else if (alert.state != model::AlertState::kResolved)
        active.push_back(alert);
    }
  }
  std::ranges::sort(active, {}, [](const model::Alert& alert) {
    return std::tuple(alert.firing_since.value_or(alert.pending_since), std::string_view(alert.id));
  });
  return active;
}

void AlertNotifier::adopt(const std::vector<ReleasedAlert>& released,
                          std::vector<alert::NotificationGroup>& groups,
                          store::Change& change) const {
  const auto now = clock_.now();
  std::set<std::string> changed;
  for (const auto& each : released) {
    changed.merge(add_to_groups(each, router_.options(), now, groups));
    change.remove.push_back({store::Kind::kMonitor, each.key});
    if (!saved_.contains(owner_of(each.alert))) continue;
    add_record(each.alert, change);
    history_.record({{model::AlertEvent::What::kFiring, each.alert, now.wall}}, change);
  }
  for (const auto& group : groups) {
    if (changed.contains(group.key)) add_record(group, change);
  }
}

Result<void> AlertNotifier::restore(const Saved& saved, WallTime retention_time) {
  const auto now = clock_.now();
  store::Change outdated;
  auto alerts = find_active(saved.alerts, outdated);
  std::set<std::string> active;
  for (const auto& alert : alerts) {
    if (alert.state == model::AlertState::kFiring) active.insert(alert.id);
  }
  alert::NotificationRouter::Saved restored;
  restored.state_lost_at = saved.is_state_lost ? now.wall : saved.state_lost_at;
  if (saved.is_state_lost)
    outdated.put.push_back(
        {store::Kind::kMonitor, std::string(kStateLostAt), to_rfc3339(now.wall)});
  for (const auto& record : saved.groups) {
    ETCDMON_TRY(auto group, parse_group(record, now, router_.options()));
    restored.groups.push_back(std::move(group));
  }
  adopt(saved.released, restored.groups, outdated);
  for (const auto& record : saved.silences) {
    ETCDMON_TRY(auto silence, parse_silence(record));
    if (silence.ends_at + alert::SilenceSet::kKept < retention_time)
      outdated.remove.push_back({record.kind, record.key});
    else
      restored.silences.push_back(std::move(silence));
  }
  for (const auto& record : saved.acknowledgements) {
    ETCDMON_TRY(auto acknowledgement, parse_acknowledgement(record));
    // Without its alert, it would apply to the next one with the same id.
    if (active.contains(record.key))
      restored.acknowledgements.push_back(std::move(acknowledgement));
    else
      outdated.remove.push_back({record.kind, record.key});
  }
  restored.incidents = saved.incidents;
  router_.restore(std::move(restored), now);
  const auto loaded = std::exchange(loaded_, {});
  router_.note_incidents(loaded.changed, now);
  end_orphaned_incidents(saved, now);
  for (auto& alert : alerts) {
    alert.incident = loaded.joined.at(alert.id);
    router_.handle({model::AlertEvent::What::kFiring, std::move(alert), now.wall}, now);
  }
  router_.resolve_missing(active, now);
  save_(std::move(outdated));
  return {};
}

Task<> AlertNotifier::run() {
  constexpr std::chrono::hours kNothingDue{1};
  while (true) {
    const auto due = router_.next_due();
    rescheduled_.reset();
    const bool rescheduled = co_await rescheduled_.wait_until(
        due.value_or(std::chrono::steady_clock::now() + kNothingDue));
    if (!rescheduled) route();
  }
}

void AlertNotifier::handle_judgement(const std::string& cluster,
                                     const model::Assessment& assessment,
                                     const std::vector<model::Event>& changes) {
  router_.note_judgement(cluster, assessment);
  for (const auto& change : changes) {
    if (change.kind == model::EventKind::kMemberRemoved)
      router_.note_removed_member(cluster, change.member);
  }
}

void AlertNotifier::handle_step(const std::string& cluster,
                                const std::vector<model::AlertEvent>& events,
                                std::span<const alert::IncidentRecord> incidents,
                                const alert::EngineState& state) {
  const auto now = clock_.now();
  auto& saved = saved_[cluster];
  router_.note_incidents(incidents, now);
  // Pending alerts disappear without an event.
  if (saved.evidence.has_changed(state) || !events.empty() || saved.ids.size() != state.size() ||
      router_.incidents().has_changes()) {
    store::Change change;
    // Both are sorted by id.
    auto present = state.begin();
    std::erase_if(saved.ids, [&](const std::string& id) {
      while (present != state.end() && present->first < id) ++present;
      if (present != state.end() && present->first == id) return false;
      change.remove.push_back({store::Kind::kAlert, id});
      router_.forget_pending(id);
      return true;
    });
    for (const auto& event : events) {
      if (const auto found = state.find(event.alert.id); found != state.end()) {
        add_record(found->second.alert, change);
        saved.ids.insert(found->first);
      }
      router_.handle(event, now);
    }
    // Messages show the present values, and what remains when a problem ends.
    for (const auto& [id, record] : state) {
      if (is_kept_current(record.alert, state)) update_values(record, now, change);
    }
    history_.record(events, change);
    route(std::move(change), now);
  } else if (now.steady - saved.values_updated_at >= kUpdateValuesEvery) {
    store::Change change;
    auto next = state.lower_bound(saved.next_value);
    for (std::size_t i = 0; next != state.end() && i < kMostValuesAtOnce; ++i, ++next)
      update_values(next->second, now, change);
    if (!change.empty()) save_(std::move(change));
    saved.next_value = next == state.end() ? std::string() : next->first;
    if (next == state.end()) saved.values_updated_at = now.steady;
    rescheduled_.set();
  }
}

void AlertNotifier::update_values(const alert::AlertRecord& record, Now now,
                                  store::Change& change) {
  const auto& alert = record.alert;
  // These change without an event, but the text of the end needs them after a restart too.
  const auto course_of = [](const model::Alert& one) {
    return std::tie(one.paused, one.cleared_at, one.member_state);
  };
  const auto* const known = router_.find_firing(alert.id);
  if (known != nullptr && course_of(*known) != course_of(alert)) add_record(alert, change);
  router_.update(alert, now);
  router_.set_basis(alert, record.basis, now);
}

void AlertNotifier::route(store::Change change, Now now) {
  auto step = router_.step(now);
  for (auto& [key, group] : step.changed) {
    if (group)
      add_record(*std::move(group), change);
    else
      change.remove.push_back({store::Kind::kGroup, key});
  }
  for (auto& [id, incident] : step.incidents) {
    if (incident)
      add_record(*std::move(incident), change);
    else
      change.remove.push_back({store::Kind::kIncident, id});
  }
  for (const auto& [id, acknowledgement] : step.acknowledgements) {
    if (acknowledgement)
      change.put.push_back(record_of(*acknowledgement));
    else
      change.remove.push_back({store::Kind::kAcknowledgement, id});
  }
  change.notifications = std::move(step.notifications);
  save_(std::move(change));
  rescheduled_.set();
}

void AlertNotifier::reload(alert::RoutingOptions routing) {
  const auto now = clock_.now();
  configured_ = std::move(routing);
  router_.reload(alert::with_monitor_routes(configured_, failing_channels_), now);
  route({}, now);
}

void AlertNotifier::set_failing_channels(const std::set<std::string>& channels) {
  if (channels == failing_channels_) return;
  failing_channels_ = channels;
  reload(configured_);
}

Result<alert::Silence> AlertNotifier::add_silence(alert::Silence silence) {
  const auto now = clock_.now();
  ETCDMON_TRY(auto added, router_.add_silence(std::move(silence), now));
  route({.put = {record_of(added)}}, now);
  return added;
}

Result<alert::Silence> AlertNotifier::expire_silence(std::string_view id) {
  const auto now = clock_.now();
  ETCDMON_TRY(auto expired, router_.expire_silence(id, now));
  route({.put = {record_of(expired)}}, now);
  return expired;
}

Result<void> AlertNotifier::acknowledge(alert::Acknowledgement acknowledgement) {
  const auto now = clock_.now();
  if (auto done = router_.acknowledge(std::move(acknowledgement), now); !done) return done;
  route({}, now);
  return {};
}

Result<void> AlertNotifier::add_note(std::string_view incident, model::IncidentNote note) {
  if (auto added = router_.add_note(incident, std::move(note)); !added) return added;
  route();
  return {};
}

void AlertNotifier::set_outcome(std::string_view incident, alert::IncidentOutcome outcome) {
  router_.set_outcome(incident, std::move(outcome));
  route();
}

}  // namespace etcdmon::notify
