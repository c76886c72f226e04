#include "alert/problem/incident/incident_book.hpp"

#include <algorithm>
#include <tuple>
#include <utility>

#include <fmt/format.h>

#include "alert/problem/incident/incident_cause.hpp"
#include "alert/problem/incident/incident_effect.hpp"
#include "alert/rules/impact.hpp"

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

}  // namespace

IncidentIds IncidentBook::step(std::span<const ProblemChange> changes,
                               std::span<model::AlertEvent> events, Now now) {
  using enum ProblemChange::Kind;
  forget_old(now);
  std::string left;
  for (const auto& change : changes) {
    if (change.kind == kFires) put(change, std::exchange(left, {}), now);
    if (change.kind == kContinues) update(change, now);
    if (change.kind == kResolves || change.kind == kIsReplaced) resolve(change, now);
    if (const auto* const own = change.kind == kIsReplaced ? of(change.alert->id) : nullptr)
      left = own->incident.id;
  }
  IncidentIds joined;
  for (auto& event : events) {
    auto& alert = event.alert;
    const auto member = members_.find(alert.id);
    if (member == members_.end() || alert.state == model::AlertState::kPending) continue;
    alert.incident = member->second.incident;
    changed_.insert(alert.incident);
    if (member->second.problem.fires) joined.emplace(alert.id, alert.incident);
  }
  for (const auto& id : std::exchange(moved_, {})) joined.emplace(id, members_.at(id).incident);
  return joined;
}

void IncidentBook::find_causes(const EngineState& alerts, const CauseRecorder& causes) {
  if (std::exchange(known_causes_, causes.current()) != causes.current()) {
    for (const auto& [cluster, ids] : built_in_) {
      for (const auto& id : ids) {
        if (const auto& member = members_.at(id); member.problem.fires)
          unexplained_.insert(member.incident);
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

// `left`: an incident that it cannot join.
void IncidentBook::put(const ProblemChange& change, std::string_view left, Now now) {
  const auto& alert = *change.alert;
  const auto& problem = change.problem;
  const auto known = members_.find(alert.id);
  const auto earlier = known == members_.end() ? Member{} : known->second;
  const bool continues = earlier.problem.fires || earlier.is_restored;
  auto& member = continues ? known->second : join(change, left, now);
  auto& entry = entries_.at(member.incident);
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
  const bool was_member = earlier.incident == incident.id;
  const bool was_known = was_member && !earlier.problem.rule.empty();
  if (problem.meaning != nullptr) built_in_[alert.cluster].insert(alert.id);
  if (!was_known) member.problem.since.reset();
  copy_times(change, member);
  incident.severity = std::max(incident.severity, problem.severity);
  const auto worst_before = incident.effect.rule;
  add_effect(problem, incident.effect);
  if (auto& effect = incident.effect;
      incident.began_at && kinds::kRepetitions.has(ref_of(effect.rule, {}).kind))
    effect.since = std::max(effect.since, *incident.began_at);
  // The cause of the earlier problem stays in the timeline.
  if (!worst_before.empty() && incident.effect.rule != worst_before) incident.analysis.reset();
  claim_outages(problem, incident);
  add_outage(change, incident);
  const bool is_news = !was_member || (was_known && problem.severity > earlier.problem.severity);
  if (!problem.is_hidden && !change.has_later_cause) name_after(change, is_news, incident);
  if (state() != before) note_change(incident.id);
  if (!continues) take_consequences(alert, now);
}

void IncidentBook::copy_times(const ProblemChange& change, Member& member) {
  auto& firing = entries_.at(member.incident).firing;
  if (member.problem.fires) --firing;
  if (change.problem.fires) ++firing;
  // A problem that returns continues: what began before its return may be its consequence.
  const auto since =
      std::min(*change.problem.since, member.problem.since.value_or(WallTime::max()));
  member.problem = change.problem;
  member.problem.since = since;
  member.outage_since = change.outage_since;
  member.is_restored = false;
}

// The alert begins to fire, for the first time or again.
IncidentBook::Member& IncidentBook::join(const ProblemChange& change, std::string_view left,
                                         Now now) {
  const auto& alert = *change.alert;
  const auto& added = change.problem;
  const auto match = best_match(alert.cluster, added, left);
  auto& entry = match.reason == JoinReason::kNone ? open(alert, now) : entries_.at(match.incident);
  auto& incident = entry.record.incident;
  const auto cause = members_.find(incident.cause);
  if (cause != members_.end() && names_better(added, cause->second.problem))
    incident.cause = alert.id;
  // A count of restarts or elections goes back to those of earlier incidents.
  const bool may_count_earlier =
      kinds::kRepetitions.has(ref_of(added).kind) &&
      (match.reason != JoinReason::kNone || has_other_source(alert.cluster, added));
  if (incident.began_at && !may_count_earlier)
    incident.began_at = std::min(*incident.began_at, *added.since);
  auto& member = members_[alert.id];
  move(alert.id, member, entry);
  return member;
}

// Whether a known problem that can produce what is counted ended after that count began.
bool IncidentBook::has_other_source(const std::string& cluster, const Problem& counted) const {
  const auto others = built_in_.find(cluster);
  const auto effect = ref_of(counted.rule, counted.subject);
  return others != built_in_.end() && std::ranges::any_of(others->second, [&](const auto& id) {
           const auto& earlier = members_.at(id).problem;
           return earlier.until >= counted.since && can_produce(ref_of(earlier), effect);
         });
}

// Among equal reasons, an open incident wins, then the more severe one, then the older one.
IncidentBook::Match IncidentBook::best_match(const std::string& cluster, const Problem& added,
                                             std::string_view left) const {
  const auto rank = [this](const Match& match) {
    const auto& incident = entries_.at(match.incident).record.incident;
    return std::tuple(match.reason, !incident.ended_at, incident.severity,
                      -incident.started_at.time_since_epoch());
  };
  Match best;
  const auto consider = [&](const std::string& id) {
    Match match{reason_to_join(id, added), members_.at(id).incident};
    if (match.reason != JoinReason::kNone && match.incident != left &&
        (best.reason == JoinReason::kNone || rank(match) > rank(best)))
      best = std::move(match);
  };
  if (members_.contains(added.alert_id)) consider(added.alert_id);
  // The table does not know the rules of users, and thousands of their alerts may fire.
  const auto others = built_in_.find(cluster);
  if (others != built_in_.end() && find_rule(added.rule) != nullptr)
    std::ranges::for_each(others->second, consider);
  return best;
}

// What join_reason() cannot know: the role of the known problem in its incident.
JoinReason IncidentBook::reason_to_join(const std::string& known_id, const Problem& added) const {
  const auto& known = members_.at(known_id);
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
  const auto cause = members_.find(incident.cause);
  const bool is_its_kind =
      may_return_as(ref_of(added), ref_of(incident.effect.rule, {})) ||
      (cause != members_.end() && may_return_as(ref_of(added), ref_of(cause->second.problem)));
  return is_its_kind ? reason : JoinReason::kNone;
}

// The title is what the cause said when it was news: its later texts may describe the recovery.
void IncidentBook::name_after(const ProblemChange& change, bool is_news,
                              model::Incident& incident) const {
  const auto& alert = *change.alert;
  const auto cause = members_.find(incident.cause);
  if (is_news && cause != members_.end() &&
      is_closer_to_full(change.problem, cause->second.problem))
    incident.cause = alert.id;
  if (incident.cause != alert.id) return;
  if (!alert.next->title.empty())
    incident.title = alert.next->title;
  else if (is_news)
    incident.title = alert.summary;
}

void IncidentBook::update(const ProblemChange& change, Now now) {
  const auto& alert = *change.alert;
  const auto known = members_.find(alert.id);
  if (known == members_.end() || !known->second.problem.fires) return put(change, {}, now);
  auto& member = known->second;
  const auto& incident = entries_.at(member.incident).record.incident;
  const bool has_only_new_texts = member.problem.severity == change.problem.severity &&
                                  member.problem.is_hidden == change.problem.is_hidden &&
                                  !incident.effect.until && !change.outage_since;
  const auto& title = alert.next->title;
  const bool renames = !title.empty() && incident.cause == alert.id && title != incident.title;
  if (has_only_new_texts && !renames) return copy_times(change, member);
  put(change, {}, now);
}

void IncidentBook::note_outage(const std::string& cluster, model::Outage outage) {
  const auto match = best_match(
      cluster, problem_of(rule_for(ProblemKind::kNoQuorum), {}, Severity::kCritical, outage.since));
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
void IncidentBook::claim_outages(const Problem& problem, model::Incident& incident) {
  const auto found = unclaimed_.find(incident.cluster);
  if (found == unclaimed_.end() || !incident.outages || problem.severity == Severity::kInfo ||
      !are_one_outage(ProblemKind::kNoQuorum, ref_of(problem.rule, {}).kind))
    return;
  std::erase_if(found->second.ended, [&](const model::Outage& outage) {
    if (outage.until < problem.since) return false;
    incident.outages->add(outage);
    return true;
  });
  if (found->second.ended.empty()) unclaimed_.erase(found);
}

// The outages of an incident are the union of those of its problems.
void IncidentBook::add_outage(const ProblemChange& change, model::Incident& incident) const {
  auto& outages = incident.outages;
  if (!outages || !change.outage_since) return;
  // What was saved before a restart may have begun earlier than this problem.
  if (const auto earlier = std::exchange(outages->ongoing_since, std::nullopt))
    outages->add({*earlier, *change.outage_since});
  if (const auto& until = change.problem.until) outages->add({*change.outage_since, *until});
  incident.is_end_unobserved |= change.problem.is_end_unobserved;
  for (const auto& id : incident.alerts) {
    const auto other = members_.find(id);
    if (other == members_.end() || other->second.incident != incident.id) continue;
    if (const auto began = other->second.outage_since; began && !other->second.problem.until)
      outages->ongoing_since = std::min(*began, outages->ongoing_since.value_or(*began));
  }
}

void IncidentBook::move(const std::string& alert_id, Member& member, Entry& to) {
  auto& incident = to.record.incident;
  if (member.incident == incident.id) return;
  if (const auto old = entries_.find(member.incident); old != entries_.end()) {
    // An incident that has ended keeps its history.
    auto& left = old->second.record.incident;
    if (!left.ended_at) {
      std::erase(left.alerts, alert_id);
      note_change(left.id);
    }
  }
  member.incident = incident.id;
  if (std::ranges::find(incident.alerts, alert_id) == incident.alerts.end())
    incident.alerts.push_back(alert_id);
  note_change(incident.id);
}

// Another member is down now: that the cluster can lose no further one is no longer a consequence
// of the first one, which works again.
void IncidentBook::take_consequences(const model::Alert& cause, Now now) {
  const auto& added = members_.at(cause.id);
  const auto lowers_redundancy = [](const Member& member) {
    return member.problem.fires && !member.problem.is_hidden &&
           can_produce(ref_of(member.problem), {ProblemKind::kFewerMembers});
  };
  if (!lowers_redundancy(added)) return;
  const auto& ids = built_in_[cause.cluster];
  for (const auto& id : ids) {
    auto& member = members_.at(id);
    auto& old = entries_.at(member.incident);
    const auto is_its_cause = [&](const std::string& other) {
      return members_.at(other).incident == member.incident &&
             lowers_redundancy(members_.at(other));
    };
    if (ref_of(member.problem).kind != ProblemKind::kFewerMembers || !member.problem.fires ||
        old.record.incident.key == id || std::ranges::any_of(ids, is_its_cause))
      continue;
    if (--old.firing == 0) end(old, now);
    auto& entry = entries_.at(added.incident);
    move(id, member, entry);
    ++entry.firing;
    auto& severity = entry.record.incident.severity;
    severity = std::max(severity, member.problem.severity);
    moved_.push_back(id);
  }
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

void IncidentBook::resolve(const ProblemChange& change, Now now) {
  const auto& problem = change.problem;
  const auto found = members_.find(problem.alert_id);
  if (found == members_.end()) return;
  auto& member = found->second;
  auto& entry = entries_.at(member.incident);
  auto& incident = entry.record.incident;
  const auto before = incident;
  copy_times(change, member);
  add_outage(change, incident);
  auto& effect = incident.effect;
  end_effect(problem.rule, *problem.until, effect);
  const bool has_its_subject = effect.subject == problem.subject;
  if (effect.rule == problem.rule) {
    incident.is_end_unobserved |= problem.is_end_unobserved;
    if (has_its_subject) effect.paused += problem.paused;
  }
  if (has_its_subject && kind_of(problem.rule, {}) == HeadlineKind::kMemberDown)
    effect.member_state = problem.member_state;
  if (entry.firing == 0) end(entry, now);
  if (incident != before) note_change(member.incident);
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
      const auto member = members_.find(id);
      if (member == members_.end() || member->second.incident != incident.id) continue;
      members_.erase(member);
      built_in_[incident.cluster].erase(id);
    }
    changed_.erase(incident.id);
    unexplained_.erase(incident.id);
  }
}

const IncidentRecord* IncidentBook::of(std::string_view alert_id) const {
  const auto member = members_.find(alert_id);
  return member == members_.end() ? nullptr : &entries_.at(member->second.incident).record;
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

IncidentIds IncidentBook::restore(std::vector<IncidentRecord> open,
                                  std::span<const ProblemChange> firing, Now now) {
  for (auto& record : open) {
    const auto id = record.incident.id;
    for (const auto& alert : record.incident.alerts)
      members_[alert] = {.incident = id, .is_restored = true};
    entries_[id].record = std::move(record);
  }
  for (const auto& change : firing) put(change, {}, now);
  IncidentIds joined;
  for (const auto& change : firing)
    joined.emplace(change.alert->id, members_.at(change.alert->id).incident);
  moved_.clear();
  for (auto& [id, member] : members_) member.is_restored = false;
  for (auto& [id, entry] : entries_) {
    if (entry.firing == 0) end(entry, now);
  }
  return joined;
}

}  // namespace etcdmon::alert
