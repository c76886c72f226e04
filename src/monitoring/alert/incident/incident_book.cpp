#include "alert/incident/incident_book.hpp"

#include <algorithm>
#include <tuple>
#include <utility>

#include <fmt/format.h>

#include "alert/headline/headline.hpp"
#include "alert/headline/present_problems.hpp"
#include "alert/incident/incident_cause.hpp"

namespace etcdmon::alert {

using model::Severity;

namespace {

// Of two alerts about a database that fills up, the later stage names the incident, unless it is
// only an info alert. Of two groups of keys that grow, the later one does.
bool is_closer_to_full(const Problem& added, const Problem& known) {
  const auto one = ref_of(added);
  const auto other = ref_of(known);
  if (!kinds::kFilling.has_both(one.kind, other.kind)) return false;
  if (one.rule == other.rule && one.subject != other.subject)
    return one.kind == ProblemKind::kGrowth;
  const bool is_info = added.severity == Severity::kInfo;
  return is_info == (known.severity == Severity::kInfo) ? can_produce(one, other) : !is_info;
}

// For an incident, a problem ends as soon as its rule no longer finds it.
Problem part_of(const model::Alert& alert) {
  auto problem = problem_of(alert, nullptr);
  problem.fires = true;
  problem.until = alert.cleared_at;
  // A silent host and disks that pause are never confirmed, but they tell faults apart.
  if (const auto& cause = alert.cause;
      cause && (cause->culprit == model::culprits::kHost ||
                (cause->kind == CauseKind::kDisk && ref_of(problem).kind == kinds::kFlapping)))
    problem.confirmed_cause = cause->key();
  return problem;
}

// A diagnosis may fade before its problem does, and the next fault does not take over an incident.
// A host that returns refuses connections at first.
bool keeps_cause(const Problem& current, const Problem& earlier, WallTime now) {
  const auto& known = earlier.confirmed_cause;
  return known && (!current.confirmed_cause || known->culprit == model::culprits::kHost ||
                   is_next_fault(current, earlier, now));
}

}  // namespace

IncidentIds IncidentBook::step(std::span<model::AlertEvent> events, const EngineState& alerts,
                               Now now) {
  forget_old(now);
  for (const auto& event : events) {
    if (event.alert.state == model::AlertState::kFiring) put(event.alert, now);
    if (event.alert.state == model::AlertState::kResolved) resolve(event.alert, now);
  }
  update_built_in(alerts, now);
  IncidentIds joined;
  for (auto& event : events) {
    auto& alert = event.alert;
    const auto part = parts_.find(alert.id);
    if (part == parts_.end() || alert.state == model::AlertState::kPending) continue;
    alert.incident = part->second.incident;
    changed_.insert(alert.incident);
    if (part->second.problem.fires) joined.emplace(alert.id, alert.incident);
  }
  for (const auto& id : std::exchange(moved_, {})) joined.emplace(id, parts_.at(id).incident);
  return joined;
}

// Only its events change the incident of a user's rule, and thousands of such alerts may fire.
void IncidentBook::update_built_in(const EngineState& alerts, Now now) {
  for (const auto& [cluster, ids] : built_in_) {
    for (const auto& id : ids) {
      const auto record = alerts.find(id);
      if (record == alerts.end()) continue;
      const auto& [alert, shown] = std::tie(record->second.alert, record->second.shown);
      const bool has_changed = !shown || shown->cleared_at != alert.cleared_at;
      if (has_changed && alert.state == model::AlertState::kFiring) update(alert, now);
    }
  }
}

void IncidentBook::find_causes(const EngineState& alerts, const CauseRecorder& causes) {
  if (std::exchange(known_causes_, causes.current()) != causes.current()) {
    for (const auto& [cluster, ids] : built_in_) {
      for (const auto& id : ids) {
        if (const auto& part = parts_.at(id); part.problem.fires)
          unexplained_.insert(part.incident);
      }
    }
  }
  if (unexplained_.empty()) return;
  const auto records = causes.recent();
  for (const auto& id : std::exchange(unexplained_, {})) {
    auto& incident = entries_.at(id).record.incident;
    if (find_rule(incident.effect.rule) == nullptr) continue;
    const auto first = alerts.find(incident.cause);
    auto analysis = analysis_of(incident, first == alerts.end() ? nullptr : &first->second.alert,
                                records, causes.complete_since());
    if (incident.analysis == analysis) continue;
    incident.analysis = std::move(analysis);
    changed_.insert(id);
  }
}

const IncidentRecord& IncidentBook::put(const model::Alert& alert, Now now) {
  forget_old(now);
  const auto known = parts_.find(alert.id);
  std::string left;
  if (known != parts_.end() && known->second.problem.fires &&
      known->second.fired_at < alert.firing_since) {
    auto ended = alert;
    ended.cleared_at = alert.pending_since;
    resolve(ended, now);
    left = known->second.incident;
  }
  const auto earlier = known == parts_.end() ? Part{} : known->second;
  const bool continues = earlier.problem.fires || earlier.is_restored;
  auto& part = continues ? known->second : join(alert, left, now);
  auto& entry = entries_.at(part.incident);
  auto& incident = entry.record.incident;
  const auto state = [&incident] {
    return std::tuple(incident.ended_at, incident.severity, incident.effect, incident.title,
                      incident.outages);
  };
  const auto before = state();
  if (incident.ended_at) {
    std::erase_if(reopenable_, [&](const auto& item) { return item.second == incident.id; });
    incident.ended_at.reset();
  }
  const bool was_part = earlier.incident == incident.id;
  const bool was_known = was_part && !earlier.problem.rule.empty();
  if (find_rule(alert.rule) != nullptr) built_in_[alert.cluster].insert(alert.id);
  count(entry, part, true);
  incident.severity = std::max(incident.severity, alert.severity);
  part.fired_at = alert.firing_since;
  part.is_restored = false;
  part.problem = part_of(alert);
  const bool is_next = continues && is_next_fault(part.problem, earlier.problem, now.wall);
  if (continues && keeps_cause(part.problem, earlier.problem, now.wall))
    part.problem.confirmed_cause = earlier.problem.confirmed_cause;
  // A problem that returns continues: what began before its return may be its consequence.
  if (was_known) part.problem.since = std::min(part.problem.since, earlier.problem.since);
  const auto worst_before = incident.effect.rule;
  add_effect(alert, incident.effect);
  if (auto& effect = incident.effect;
      incident.began_at && kinds::kRepetitions.has(ref_of(effect.rule, {}).kind))
    effect.since = std::max(effect.since, *incident.began_at);
  // The cause of the earlier problem stays in the timeline.
  if (!worst_before.empty() && incident.effect.rule != worst_before) incident.analysis.reset();
  claim_outages(alert, incident);
  count_outage(alert, part, incident);
  const bool is_news = !was_part || (was_known && alert.severity > earlier.problem.severity);
  if (!part.problem.is_hidden && !is_next) name_after(alert, is_news, incident);
  if (state() != before) note_change(incident.id);
  if (!continues) take_consequences(alert, now);
  return entry.record;
}

// The alert begins to fire, for the first time or again. `left`: an incident that it cannot join.
IncidentBook::Part& IncidentBook::join(const model::Alert& alert, std::string_view left, Now now) {
  const auto added = part_of(alert);
  const auto match = best_match(alert.cluster, alert.id, added, left);
  auto& entry = match.reason == JoinReason::kNone ? open(alert, now) : entries_.at(match.incident);
  auto& incident = entry.record.incident;
  const auto cause = parts_.find(incident.cause);
  if (cause != parts_.end() && names_better(added, cause->second.problem))
    incident.cause = alert.id;
  // A count of restarts or elections goes back to those of earlier incidents.
  const bool may_count_earlier = kinds::kRepetitions.has(ref_of(added).kind) &&
                                 (match.reason != JoinReason::kNone || has_other_source(alert));
  if (incident.began_at && !may_count_earlier)
    incident.began_at = std::min(*incident.began_at, alert.pending_since);
  auto& part = parts_[alert.id];
  move(alert.id, part, entry);
  return part;
}

// Whether a known problem that can produce what the alert counts ended after that count began.
bool IncidentBook::has_other_source(const model::Alert& alert) const {
  const auto others = built_in_.find(alert.cluster);
  const auto counted = ref_of(alert.rule, alert.subject);
  return others != built_in_.end() && std::ranges::any_of(others->second, [&](const auto& id) {
           const auto& earlier = parts_.at(id).problem;
           return earlier.until >= alert.pending_since && can_produce(ref_of(earlier), counted);
         });
}

// Among equal reasons, an open incident wins, then the more severe one, then the older one.
IncidentBook::Match IncidentBook::best_match(const std::string& cluster,
                                             const std::string& alert_id, const Problem& added,
                                             std::string_view left) const {
  const auto rank = [this](const Match& match) {
    const auto& incident = entries_.at(match.incident).record.incident;
    return std::tuple(match.reason, !incident.ended_at, incident.severity,
                      -incident.started_at.time_since_epoch());
  };
  Match best;
  const auto consider = [&](const std::string& id) {
    Match match{reason_to_join(id, added), parts_.at(id).incident};
    if (match.reason != JoinReason::kNone && match.incident != left &&
        (best.reason == JoinReason::kNone || rank(match) > rank(best)))
      best = std::move(match);
  };
  if (parts_.contains(alert_id)) consider(alert_id);
  // The table does not know the rules of users, and thousands of their alerts may fire.
  const auto others = built_in_.find(cluster);
  if (others != built_in_.end() && find_rule(added.rule) != nullptr)
    std::ranges::for_each(others->second, consider);
  return best;
}

// What join_reason() cannot know: the role of the known problem in its incident.
JoinReason IncidentBook::reason_to_join(const std::string& known_id, const Problem& added) const {
  const auto& known = parts_.at(known_id);
  const auto& incident = entries_.at(known.incident).record.incident;
  // A restart keeps only the id of an alert that was resolved before it.
  const bool is_forgotten = known.problem.rule.empty();
  const auto reason = is_forgotten ? JoinReason::kReturns : join_reason(added, known.problem);
  // That too few members work is already due to another one.
  if (reason == JoinReason::kExplains && incident.cause != known_id &&
      ref_of(known.problem).kind == ProblemKind::kFewerMembers)
    return JoinReason::kNone;
  if (reason != JoinReason::kReturns) return reason;
  // An ended problem may keep the incident open for longer than a problem can return to it.
  if (!incident.ended_at && !known.problem.fires && known.problem.until &&
      *added.since - *known.problem.until > kIncidentReopens)
    return JoinReason::kNone;
  // An incident keeps its headline and its cause, so a returning consequence does not continue it.
  const auto cause = parts_.find(incident.cause);
  const bool is_its_kind =
      may_return_as(ref_of(added), ref_of(incident.effect.rule, {})) ||
      (cause != parts_.end() && may_return_as(ref_of(added), ref_of(cause->second.problem)));
  return is_its_kind ? reason : JoinReason::kNone;
}

// The title is what the cause said when it was news: its later texts may describe the recovery.
void IncidentBook::name_after(const model::Alert& alert, bool is_news,
                              model::Incident& incident) const {
  const auto cause = parts_.find(incident.cause);
  if (is_news && cause != parts_.end() && is_closer_to_full(part_of(alert), cause->second.problem))
    incident.cause = alert.id;
  if (incident.cause != alert.id) return;
  if (!alert.next->title.empty())
    incident.title = alert.next->title;
  else if (is_news)
    incident.title = alert.summary;
}

void IncidentBook::update(const model::Alert& alert, Now now) {
  const auto known = parts_.find(alert.id);
  if (known != parts_.end() && known->second.problem.fires) {
    auto& part = known->second.problem;
    part.until = alert.cleared_at;
    if (alert.cause) {
      if (auto current = part_of(alert); !keeps_cause(current, part, now.wall))
        part.confirmed_cause = std::move(current.confirmed_cause);
    }
    const auto& incident = entries_.at(known->second.incident).record.incident;
    const bool has_only_new_texts =
        part.severity == alert.severity &&
        part.is_hidden == (alert.evidence == model::Evidence::kHidden) && !incident.effect.until &&
        !stops_writes(alert.rule);
    const auto& title = alert.next->title;
    const bool renames = !title.empty() && incident.cause == alert.id && title != incident.title;
    if (has_only_new_texts && !renames) return;
  }
  put(alert, now);
}

void IncidentBook::note_outage(const std::string& cluster, model::Outage outage) {
  const auto match = best_match(
      cluster, {},
      problem_of(rule_for(ProblemKind::kNoQuorum), {}, Severity::kCritical, outage.since));
  if (match.reason < JoinReason::kOtherOutage) return unclaimed_[cluster].add(outage);
  auto& incident = entries_.at(match.incident).record.incident;
  auto& outages = incident.outages;
  // An alert that fires counts its own outage.
  if (!outages || outages->ongoing_since) return;
  outages->add(outage);
  changed_.insert(incident.id);
}

void IncidentBook::add_expired_leases(std::string_view cluster, std::int64_t leases,
                                      WallTime since) {
  // A client that has lost its session stops renewing, and its lease expires one TTL later.
  constexpr std::chrono::seconds kExpiresWithin{90};
  model::Incident* last = nullptr;
  for (auto& [id, entry] : entries_) {
    auto& incident = entry.record.incident;
    const auto& effect = incident.effect;
    const auto until = effect.until ? effect.until : incident.ended_at;
    const bool has_stalled = effect.level > model::Impact::kNone ||
                             ref_of(effect.rule, {}).kind == ProblemKind::kMonitorIsolated;
    if (incident.cluster == cluster && has_stalled &&
        (!until || since - *until <= kExpiresWithin) &&
        (last == nullptr || incident.started_at > last->started_at))
      last = &incident;
  }
  if (last == nullptr) return;
  last->expired_leases += leases;
  changed_.insert(last->id);
}

// A member that flaps has often caused several short outages before its alert fires.
void IncidentBook::claim_outages(const model::Alert& alert, model::Incident& incident) {
  const auto found = unclaimed_.find(alert.cluster);
  if (found == unclaimed_.end() || !incident.outages || alert.severity == Severity::kInfo ||
      !are_one_outage(ProblemKind::kNoQuorum, ref_of(alert.rule, {}).kind))
    return;
  std::erase_if(found->second.ended, [&](const model::Outage& outage) {
    if (outage.until < alert.pending_since) return false;
    incident.outages->add(outage);
    return true;
  });
  if (found->second.ended.empty()) unclaimed_.erase(found);
}

void IncidentBook::count_outage(const model::Alert& alert, Part& part, model::Incident& incident) {
  auto& outages = incident.outages;
  if (!outages || !stops_writes(alert.rule)) return;
  const auto since = alert.returned_at.value_or(alert.pending_since);
  // What was saved before a restart may have begun earlier than this alert.
  if (outages->ongoing_since) outages->add({*outages->ongoing_since, since});
  const auto& until = part.problem.until;
  if (until) outages->add({since, *until});
  if (alert.is_end_unobserved) incident.is_end_unobserved = true;
  part.stops_writes_since = until ? std::nullopt : std::optional(since);
  outages->ongoing_since.reset();
  for (const auto& id : incident.alerts) {
    const auto other = parts_.find(id);
    if (other == parts_.end() || other->second.incident != incident.id) continue;
    if (const auto began = other->second.stops_writes_since)
      outages->ongoing_since = std::min(*began, outages->ongoing_since.value_or(*began));
  }
}

void IncidentBook::move(const std::string& alert_id, Part& part, Entry& to) {
  auto& incident = to.record.incident;
  if (part.incident == incident.id) return;
  if (const auto old = entries_.find(part.incident); old != entries_.end()) {
    // An incident that has ended keeps its history.
    auto& left = old->second.record.incident;
    if (!left.ended_at) {
      std::erase(left.alerts, alert_id);
      note_change(left.id);
    }
  }
  part.incident = incident.id;
  if (std::ranges::find(incident.alerts, alert_id) == incident.alerts.end())
    incident.alerts.push_back(alert_id);
  note_change(incident.id);
}

// Another member is down now: that the cluster can lose no further one is no longer a consequence
// of the first one, which works again.
void IncidentBook::take_consequences(const model::Alert& cause, Now now) {
  const auto& added = parts_.at(cause.id);
  const auto lowers_redundancy = [](const Part& part) {
    return part.problem.fires && !part.problem.is_hidden &&
           can_produce(ref_of(part.problem), {ProblemKind::kFewerMembers});
  };
  if (!lowers_redundancy(added)) return;
  const auto& ids = built_in_[cause.cluster];
  for (const auto& id : ids) {
    auto& part = parts_.at(id);
    auto& old = entries_.at(part.incident);
    const auto is_its_cause = [&](const std::string& other) {
      return parts_.at(other).incident == part.incident && lowers_redundancy(parts_.at(other));
    };
    if (ref_of(part.problem).kind != ProblemKind::kFewerMembers || !part.problem.fires ||
        old.record.incident.key == id || std::ranges::any_of(ids, is_its_cause))
      continue;
    count(old, part, false);
    if (old.firing == 0) end(old, now);
    auto& entry = entries_.at(added.incident);
    move(id, part, entry);
    count(entry, part, true);
    auto& severity = entry.record.incident.severity;
    severity = std::max(severity, part.problem.severity);
    moved_.push_back(id);
  }
}

void IncidentBook::count(Entry& entry, Part& part, bool fires) {
  if (std::exchange(part.problem.fires, fires)) --entry.firing;
  if (fires) ++entry.firing;
}

IncidentBook::Entry& IncidentBook::open(const model::Alert& alert, Now now) {
  const auto started = alert.firing_since.value_or(now.wall);
  const auto seconds = std::chrono::floor<std::chrono::seconds>(started).time_since_epoch();
  const auto id = fmt::format("{}-{}", alert.id, seconds.count());
  // The key selects the incident of a pager, so two open ones must not share it.
  bool is_key_taken = false;
  for (auto other = entries_.lower_bound(alert.id);
       other != entries_.end() && other->first.starts_with(alert.id); ++other) {
    const auto& earlier = other->second.record.incident;
    is_key_taken |= earlier.id != id && earlier.key == alert.id && !earlier.ended_at;
  }
  auto& entry = entries_[id];
  entry.record.opened_by = *alert.labels;
  auto& incident = entry.record.incident;
  incident.id = id;
  incident.key = is_key_taken ? id : alert.id;
  incident.cause = alert.id;
  incident.cluster = alert.cluster;
  incident.began_at = incident.started_at = started;
  return entry;
}

void IncidentBook::resolve(const model::Alert& alert, Now now) {
  const auto found = parts_.find(alert.id);
  if (found == parts_.end()) return;
  auto& part = found->second;
  auto& entry = entries_.at(part.incident);
  auto& incident = entry.record.incident;
  const auto before = incident;
  part.problem.until = alert.cleared_at.value_or(now.wall);
  part.problem.is_hidden = false;
  count(entry, part, false);
  count_outage(alert, part, incident);
  auto& effect = incident.effect;
  end_effect(alert.rule, alert.cleared_at.value_or(now.wall), effect);
  if (effect.rule == alert.rule && alert.is_end_unobserved) incident.is_end_unobserved = true;
  if (effect.rule == alert.rule && effect.subject == alert.subject) effect.paused += alert.paused;
  if (effect.subject == alert.subject && kind_of(alert.rule, {}) == HeadlineKind::kMemberDown)
    effect.member_state = alert.member_state;
  if (entry.firing == 0) end(entry, now);
  if (incident != before) note_change(part.incident);
}

void IncidentBook::end(Entry& entry, Now now) {
  auto& incident = entry.record.incident;
  if (incident.ended_at) return;
  incident.ended_at = now.wall;
  if (auto& outages = incident.outages; outages && outages->ongoing_since)
    outages->add({*std::exchange(outages->ongoing_since, std::nullopt), now.wall});
  note_change(incident.id);
  reopenable_.emplace(now.steady, incident.id);
}

void IncidentBook::forget_old(Now now) {
  while (!reopenable_.empty() && reopenable_.begin()->first + kIncidentReopens <= now.steady) {
    const auto entry = entries_.extract(reopenable_.extract(reopenable_.begin()).value().second);
    const auto& incident = entry.mapped().record.incident;
    for (const auto& id : incident.alerts) {
      const auto part = parts_.find(id);
      if (part == parts_.end() || part->second.incident != incident.id) continue;
      parts_.erase(part);
      built_in_[incident.cluster].erase(id);
    }
    changed_.erase(incident.id);
    unexplained_.erase(incident.id);
  }
}

const IncidentRecord* IncidentBook::of(std::string_view alert_id) const {
  const auto part = parts_.find(alert_id);
  return part == parts_.end() ? nullptr : &entries_.at(part->second.incident).record;
}

const model::Incident* IncidentBook::find(std::string_view id) const {
  const auto found = entries_.find(id);
  return found == entries_.end() ? nullptr : &found->second.record.incident;
}

void IncidentBook::note_change(const std::string& id) {
  changed_.insert(id);
  unexplained_.insert(id);
}

std::vector<IncidentRecord> IncidentBook::take_changes() {
  std::vector<IncidentRecord> changes;
  for (const auto& id : std::exchange(changed_, {})) changes.push_back(entries_.at(id).record);
  return changes;
}

std::vector<IncidentRecord> IncidentBook::open_incidents() const {
  std::vector<IncidentRecord> open;
  for (const auto& [id, entry] : entries_) {
    if (!entry.record.incident.ended_at) open.push_back(entry.record);
  }
  return open;
}

void IncidentBook::restore(std::vector<IncidentRecord> open, EngineState& alerts, Now now) {
  for (auto& record : open) {
    const auto id = record.incident.id;
    for (const auto& alert : record.incident.alerts)
      parts_[alert] = {.incident = id, .is_restored = true};
    entries_[id].record = std::move(record);
  }
  std::vector<model::Alert*> firing;
  for (auto& [id, record] : alerts) {
    if (record.alert.state == model::AlertState::kFiring) firing.push_back(&record.alert);
  }
  // The oldest alert opens the incident of those that release 0.1.0 saved without one.
  std::ranges::stable_sort(firing, {}, [](const model::Alert* alert) {
    return alert->firing_since.value_or(alert->pending_since);
  });
  for (const auto* const alert : firing) put(*alert, now);
  for (auto* const alert : firing) alert->incident = parts_.at(alert->id).incident;
  moved_.clear();
  for (auto& [id, part] : parts_) part.is_restored = false;
  for (auto& [id, entry] : entries_) {
    if (entry.firing == 0) end(entry, now);
  }
}

}  // namespace etcdmon::alert
