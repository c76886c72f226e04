#include "notify/sending/alert_notifier.hpp"

#include <algorithm>
#include <iterator>
#include <memory>
#include <tuple>
#include <utility>

#include "alert/routing/monitor_routes.hpp"
#include "alert/rules/about_monitor.hpp"
#include "alert/rules/rule.hpp"
#include "base/rfc3339.hpp"
#include "notify/sending/alert_records.hpp"
#include "notify/sending/released_groups.hpp"
#include "store/alert_json.hpp"
#include "store/run_marks.hpp"

namespace etcdmon::notify {

namespace {

// The key of a record of the kind kMonitor.
constexpr std::string_view kStateLostAt = "pages_forgotten_at";
// A faster restart of the monitor does not change the length of a problem noticeably.
constexpr std::chrono::seconds kShortestGap{5};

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

// These change without an event, but the text of the end needs them after a restart too.
auto times_of(const model::Alert& alert) {
  return std::tie(alert.paused, alert.cleared_at, alert.member_state);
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
  ETCDMON_TRY(saved.notified, store.load(store::Kind::kNotified));
  ETCDMON_TRY(const auto groups, store.load(store::Kind::kGroup));
  saved.notified.insert(saved.notified.end(), groups.begin(), groups.end());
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
  alert::RestoredAlerts loaded;
  using Alerts = std::span<const model::Alert>;
  for (const auto& alert : found == saved.alerts.end() ? Alerts() : found->second) {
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
    loaded.alerts.emplace(alert.id, std::move(restored));
    saved_[cluster].insert(alert.id);
  }
  loaded_.clusters.insert(cluster);
  const auto is_its_own = [&cluster](const std::string& owner) { return owner == cluster; };
  continue_books(saved, is_its_own, loaded);
  return loaded;
}

Result<NotifiedRecords>& AlertNotifier::notified_in(const Saved& saved) {
  if (loaded_.notified) return *loaded_.notified;
  const auto now = clock_.now();
  auto& read = loaded_.notified.emplace(parse_notified(saved.notified, now, router_.options()));
  if (!read) return read;
  ReleasedGroups released(router_.options(), now);
  for (const auto& each : saved.released) released.add_alert(each);
  released.move_to(*read);
  return read;
}

void AlertNotifier::continue_books(const Saved& saved,
                                   const std::function<bool(const std::string&)>& is_owner,
                                   alert::RestoredAlerts& restored) {
  const auto now = clock_.now();
  std::vector<alert::IncidentRecord> open;
  for (const auto& record : saved.incidents) {
    const auto& incident = record.incident;
    if (!incident.ended_at && is_owner(owner_of(incident.cluster, incident.effect.rule)))
      open.push_back(record);
  }
  restored.continue_incidents(std::move(open), now);
  std::ranges::move(restored.incidents.take_changes(), std::back_inserter(loaded_.incidents));
  if (const auto& notified = notified_in(saved)) {
    for (const auto& [id, problem] : notified->problems) {
      if (is_owner(owner_of(*problem.record->reports.front().alert)))
        restored.problems.restore(*problem.record);
    }
  }
  std::ranges::move(restored.problems.step({{}, restored.alerts, restored.incidents}, now),
                    std::back_inserter(loaded_.problems));
}

std::set<std::string> AlertNotifier::find_firing(const Saved::Alerts& saved,
                                                 store::Change& outdated) const {
  std::set<std::string> firing;
  for (const auto& [cluster, alerts] : saved) {
    for (const auto& alert : alerts) {
      if (!saved_.contains(cluster))
        outdated.remove.push_back({store::Kind::kAlert, alert.id});
      else if (alert.state == model::AlertState::kFiring)
        firing.insert(alert.id);
    }
  }
  return firing;
}

Result<void> AlertNotifier::restore(const Saved& saved, WallTime retention_time) {
  const auto now = clock_.now();
  // The incidents and problems of clusters that are no longer configured end.
  const auto is_gone = [this](const std::string& owner) {
    return !loaded_.clusters.contains(owner);
  };
  alert::RestoredAlerts without_alerts;
  continue_books(saved, is_gone, without_alerts);
  auto loaded = std::exchange(loaded_, {});
  ETCDMON_TRY(auto notified, *std::move(loaded.notified));
  auto outdated = std::move(notified.migration);
  const auto active = find_firing(saved.alerts, outdated);
  alert::NotificationRouter::Saved restored{.problems = std::move(notified.problems)};
  restored.state_lost_at = saved.is_state_lost ? now.wall : saved.state_lost_at;
  if (saved.is_state_lost)
    outdated.put.push_back(
        {store::Kind::kMonitor, std::string(kStateLostAt), to_rfc3339(now.wall)});
  for (const auto& each : saved.released) {
    outdated.remove.push_back({store::Kind::kMonitor, each.key});
    if (!saved_.contains(owner_of(each.alert))) continue;
    add_record(each.alert, outdated);
    history_.record({{model::AlertEvent::What::kFiring, each.alert, now.wall}}, outdated);
  }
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
  router_.note_incidents(loaded.incidents, now);
  router_.note_problems(loaded.problems, now);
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

void AlertNotifier::handle_step(const std::string& cluster,
                                const std::vector<model::AlertEvent>& events,
                                std::span<const alert::IncidentRecord> incidents,
                                std::span<const alert::ProblemPtr> problems,
                                const alert::EngineState& state) {
  const auto now = clock_.now();
  auto& saved = saved_[cluster];
  store::Change change;
  // Pending alerts disappear without an event.
  if (!events.empty() || saved.size() != state.size()) {
    // Both are sorted by id.
    auto present = state.begin();
    std::erase_if(saved, [&](const std::string& id) {
      while (present != state.end() && present->first < id) ++present;
      if (present != state.end() && present->first == id) return false;
      change.remove.push_back({store::Kind::kAlert, id});
      return true;
    });
  }
  for (const auto& event : events) {
    if (const auto found = state.find(event.alert.id); found != state.end()) {
      add_record(found->second.alert, change);
      saved.insert(found->first);
    }
  }
  for (const auto& problem : problems) {
    for (const auto& report : problem->reports) {
      const auto* const known = report.fires() ? router_.find_firing(report.alert->id) : nullptr;
      if (known != nullptr && times_of(*known) != times_of(*report.alert))
        add_record(*report.alert, change);
    }
  }
  history_.record(events, change);
  router_.note_incidents(incidents, now);
  router_.note_problems(problems, now);
  const auto due = router_.next_due();
  if (!change.empty() || router_.has_changes() || (due && *due <= now.steady))
    route(std::move(change), now);
}

void AlertNotifier::note_delivery(const model::Notification& message, bool is_delivered) {
  if (is_delivered)
    router_.note_delivered(message, clock_.now());
  else
    router_.note_undelivered(message);
  if (router_.has_changes()) route();
}

void AlertNotifier::route(store::Change change, Now now) {
  auto step = router_.step(now);
  for (auto& [id, problem] : step.problems) {
    if (problem)
      add_record(*std::move(problem), change);
    else
      change.remove.push_back(record_key_of(id));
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
