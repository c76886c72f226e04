#include "alert/incident/incident_book.hpp"

#include <algorithm>
#include <functional>
#include <iterator>
#include <tuple>
#include <utility>

#include <fmt/format.h>

#include "alert/headline/headline.hpp"
#include "alert/headline/problem.hpp"
#include "alert/incident/situation.hpp"
#include "alert/rule.hpp"
#include "alert/rules/reported.hpp"

namespace etcdmon::alert {

using model::Severity;

namespace {

// Rates cover a minute, so an effect may be noticed that long after the end of its cause.
constexpr std::chrono::seconds kAftermath{90};

std::size_t index_of(Severity severity) {
  return static_cast<std::size_t>(severity);
}

// Users are not notified of info alerts, so these must not hide others.
bool is_only_info(Severity known, const model::Alert& alert) {
  return known == Severity::kInfo && alert.severity > Severity::kInfo;
}

// Of two alerts about a database that fills up, the later stage names the incident, unless it is
// only an info alert. Of two groups of keys that grow, the later one does.
bool is_closer_to_full(const model::Alert& alert, std::string_view rule, Severity severity) {
  const int stage = filling_stage(fact_of(alert.rule, {}));
  const int other = filling_stage(fact_of(rule, {}));
  if (alert.rule == kPrefixGrowth && rule == kPrefixGrowth) return true;
  return stage > 0 && other > 0 &&
         std::pair(alert.severity > Severity::kInfo, stage) >
             std::pair(severity > Severity::kInfo, other);
}

// Once the monitor works again, what it finds is a fact about the cluster.
bool is_trouble_of_monitor(std::string_view rule) {
  const auto* const known = find_rule(rule);
  return known != nullptr && (known->relations.mutes & Muted::kWhileMonitorIsInTrouble) != Muted{};
}

// Whether the effect cannot be due to a cause that has ended. Otherwise, it continues the problem.
bool needs_present_cause(std::string_view rule, const Consequence& relation) {
  const auto effect = fact_of(rule, {});
  return relation.joins == Joins::kNewEffect ||
         (effect.topic == Topic::kSymptom && !is_same_kind(effect, fact_of(relation.cause, {})));
}

// `later`: from the beginning of the cause to that of the effect.
bool began_in_time(Joins joins, Duration later) {
  using enum Joins;
  if (joins == kEither) return true;
  return later >= -IncidentBook::kNoticed &&
         (joins == kNewEffect || later <= IncidentBook::kNoticed);
}

}  // namespace

const IncidentRecord& IncidentBook::put(const model::Alert& alert, Now now) {
  forget_old(now);
  auto known = parts_.find(alert.id);
  if (known != parts_.end() &&
      !is_open_to(entries_.at(known->second.incident).record.incident, alert)) {
    forget_part(alert.cluster, known);
    known = parts_.end();
  }
  const bool is_new = known == parts_.end();
  const auto earlier = is_new ? Part{} : known->second;
  if (!is_new && !earlier.fires) move_to_open_incident(alert, known->second);
  auto& entry = is_new ? choose(alert, now) : entries_.at(known->second.incident);
  auto& incident = entry.record.incident;
  const auto state = [&incident] {
    return std::tuple(incident.alerts.size(), incident.ended_at, incident.severity, incident.effect,
                      incident.title, incident.outages);
  };
  const auto before = state();
  auto& part = parts_[alert.id];
  if (part.rule.empty()) {
    part.incident = incident.id;
    part.rule = alert.rule;
    part.subject = alert.subject;
    part.since = alert.pending_since;
    by_rule_[{alert.cluster, alert.rule}].insert(alert.id);
    if (std::ranges::find(incident.alerts, alert.id) == incident.alerts.end())
      incident.alerts.push_back(alert.id);
  }
  if (is_new && incident.began_at)
    incident.began_at = std::min(*incident.began_at, alert.pending_since);
  if (incident.ended_at) {
    std::erase_if(reopenable_, [&](const auto& item) { return item.second == incident.id; });
    incident.ended_at.reset();
  }
  // A problem that returns continues: what began before its return may be its consequence.
  part.since = std::min(part.since, alert.pending_since);
  part.until = alert.cleared_at;
  part.hidden = alert.evidence == model::Evidence::kHidden;
  count(entry, part, true, alert.severity);
  add_effect(alert, incident.effect);
  claim_outages(alert, incident);
  count_outage(alert, part, incident);
  if (!part.hidden) name_after(alert, earlier, incident);
  if (state() != before) note_change(incident.id);
  if (is_new) take_consequences(alert, now);
  return entry.record;
}

// An incident that has ended keeps its headline and its cause, so another problem must not continue
// it, even if that is a late consequence.
bool IncidentBook::is_open_to(const model::Incident& incident, const model::Alert& alert) const {
  if (!incident.ended_at) return true;
  const auto fact = fact_of(alert.rule, {});
  const auto cause = parts_.find(incident.cause);
  return is_same_kind(fact, fact_of(incident.effect.rule, {})) ||
         (cause != parts_.end() && is_same_kind(fact, fact_of(cause->second.rule, {})));
}

// The title is what the cause said when it was news: its later texts may describe the recovery.
void IncidentBook::name_after(const model::Alert& alert, const Part& earlier,
                              model::Incident& incident) const {
  const bool is_worse = !earlier.rule.empty() && alert.severity > earlier.severity;
  const bool is_news = earlier.incident != incident.id || is_worse;
  const auto cause = parts_.find(incident.cause);
  if (is_news && cause != parts_.end() &&
      is_closer_to_full(alert, cause->second.rule, cause->second.severity))
    incident.cause = alert.id;
  if (incident.cause != alert.id) return;
  if (!alert.next->title.empty())
    incident.title = alert.next->title;
  else if (is_news)
    incident.title = alert.summary;
}

void IncidentBook::update(const model::Alert& alert, Now now) {
  const auto known = parts_.find(alert.id);
  if (known != parts_.end()) {
    auto& part = known->second;
    part.until = alert.cleared_at;
    const auto& incident = entries_.at(part.incident).record.incident;
    const bool has_only_new_texts = part.fires && part.severity == alert.severity &&
                                    part.hidden == (alert.evidence == model::Evidence::kHidden) &&
                                    !incident.effect.until && !stops_writes(alert.rule);
    const auto& title = alert.next->title;
    const bool renames = !title.empty() && incident.cause == alert.id && title != incident.title;
    if (has_only_new_texts && !renames) return;
  }
  put(alert, now);
}

void IncidentBook::note_outage(const std::string& cluster, model::Outage outage) {
  model::Alert alert;
  alert.cluster = cluster;
  alert.rule = name_of(model::Check::kQuorumLost);
  alert.severity = Severity::kCritical;
  const auto same = find_same_problem(alert);
  if (same == parts_.end()) return unclaimed_[cluster].add(outage);
  auto& incident = entries_.at(same->second.incident).record.incident;
  auto& outages = incident.outages;
  // An alert that fires counts its own outage.
  if (!outages || outages->ongoing_since) return;
  outages->add(outage);
  note_change(incident.id);
}

// A member that flaps has often caused several short outages before its alert fires.
void IncidentBook::claim_outages(const model::Alert& alert, model::Incident& incident) {
  const auto found = unclaimed_.find(alert.cluster);
  if (found == unclaimed_.end() || !incident.outages || alert.severity == Severity::kInfo ||
      !belongs_to({.topic = Topic::kNoQuorum}, fact_of(alert.rule, alert.subject)))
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
  if (part.until) outages->add({since, *part.until});
  part.stops_writes_since = part.until ? std::nullopt : std::optional(since);
  outages->ongoing_since.reset();
  for (const auto& id : incident.alerts) {
    const auto other = parts_.find(id);
    if (other == parts_.end() || other->second.incident != incident.id) continue;
    if (const auto began = other->second.stops_writes_since)
      outages->ongoing_since = std::min(*began, outages->ongoing_since.value_or(*began));
  }
}

// The alert fires again. Its incident may have ended, or continue for another reason.
void IncidentBook::move_to_open_incident(const model::Alert& alert, Part& part) {
  if (auto* const same = with_same_problem(alert)) {
    move(alert.id, part, *same);
    return;
  }
  const auto& old = entries_.at(part.incident).record.incident;
  const bool names_it = old.key == alert.id || old.cause == alert.id;
  if (!old.ended_at && (names_it || has_firing_cause(part))) return;
  auto* entry = explained_by(alert, Joins::kEither);
  const bool is_explained = entry != nullptr && !entry->record.incident.ended_at;
  if (!is_explained) entry = old.ended_at ? taken_over_by(alert) : nullptr;
  if (entry != nullptr && !entry->record.incident.ended_at) move(alert.id, part, *entry);
}

void IncidentBook::move(const std::string& alert_id, Part& part, Entry& to) {
  auto& incident = to.record.incident;
  if (part.incident == incident.id) return;
  auto& old = entries_.at(part.incident).record.incident;
  // An incident that has ended keeps its history.
  if (!old.ended_at) std::erase(old.alerts, alert_id);
  note_change(old.id);
  part.incident = incident.id;
  if (std::ranges::find(incident.alerts, alert_id) == incident.alerts.end())
    incident.alerts.push_back(alert_id);
  note_change(incident.id);
}

// Whether an alert of its incident that still fires explains it.
bool IncidentBook::has_firing_cause(const Part& effect) const {
  const auto& incident = entries_.at(effect.incident).record.incident;
  return std::ranges::any_of(incident.alerts, [&](const std::string& id) {
    const auto cause = parts_.find(id);
    if (cause == parts_.end() || &cause->second == &effect || !cause->second.fires ||
        cause->second.incident != effect.incident)
      return false;
    return std::ranges::any_of(consequences_of(cause->second.rule), [&](const Consequence& row) {
      return row.effect == effect.rule && row.concerns(cause->second.subject, effect.subject);
    });
  });
}

// Another member is down now: that the cluster can lose no further one is no longer a consequence
// of the first one, which works again.
void IncidentBook::take_consequences(const model::Alert& cause, Now now) {
  const auto incident = parts_.at(cause.id).incident;
  for (const auto& relation : consequences_of(cause.rule)) {
    const auto* const effect = find_rule(relation.effect);
    if (effect == nullptr || effect->relations.sign != Sign::kFewerMembers) continue;
    const auto effects = by_rule_.find({cause.cluster, std::string(relation.effect)});
    if (effects == by_rule_.end()) continue;
    for (const auto& id : effects->second) {
      auto& part = parts_.at(id);
      auto& old = entries_.at(part.incident);
      const bool stays = part.incident == incident || !part.fires ||
                         old.record.incident.key == id || has_firing_cause(part) ||
                         !relation.concerns(cause.subject, part.subject);
      if (stays) continue;
      count(old, part, false, part.severity);
      if (old.firing == decltype(old.firing){}) end(old, now);
      auto& entry = entries_.at(incident);
      move(id, part, entry);
      count(entry, part, true, part.severity);
      moved_.push_back(id);
    }
  }
}

void IncidentBook::count(Entry& entry, Part& part, bool fires, Severity severity) {
  if (part.fires) --entry.firing[index_of(part.severity)];
  if (fires) ++entry.firing[index_of(severity)];
  part.fires = fires;
  part.severity = severity;
  entry.highest = std::max(entry.highest, severity);
  auto& shown = entry.record.incident.severity;
  shown = entry.highest;
  for (const auto each : {Severity::kInfo, Severity::kWarning, Severity::kCritical}) {
    if (entry.firing[index_of(each)] > 0) shown = each;
  }
}

// A new alert that is a consequence, a cause, or neither.
IncidentBook::Entry& IncidentBook::choose(const model::Alert& alert, Now now) {
  if (auto* const entry = with_same_problem(alert)) return *entry;
  // A relation that holds in both directions is closer than one that depends on the time.
  if (auto* const entry = explained_by(alert, Joins::kEither)) return *entry;
  if (auto* const entry = taken_over_by(alert)) return *entry;
  if (auto* const entry = explained_by(alert, Joins::kTogether)) return *entry;
  if (auto* const entry = explained_by(alert, Joins::kNewEffect)) return *entry;
  return open(alert, now);
}

// One problem is one incident, and so is one outage, whatever the relations of their rules say.
IncidentBook::Parts::iterator IncidentBook::find_same_problem(const model::Alert& alert) {
  const auto fact = fact_of(alert.rule, alert.subject);
  if (fact.topic == Topic::kOwn) return parts_.end();
  for (const auto& rule : catalogue()) {
    const auto ids = by_rule_.find({alert.cluster, std::string(rule.name)});
    if (ids == by_rule_.end()) continue;
    for (const auto& id : ids->second) {
      const auto found = parts_.find(id);
      const auto& part = found->second;
      const auto other = fact_of(part.rule, part.subject);
      // A database passes the limit of an info alert on its way to being full.
      const bool may_hide = is_only_info(part.severity, alert) &&
                            (filling_stage(fact) == 0 || filling_stage(other) == 0);
      if (part.fires && !may_hide && belongs_to(fact, other)) return found;
    }
  }
  return parts_.end();
}

IncidentBook::Entry* IncidentBook::with_same_problem(const model::Alert& alert) {
  const auto same = find_same_problem(alert);
  if (same == parts_.end()) return nullptr;
  const auto& [id, part] = *same;
  auto& entry = entries_.at(part.incident);
  auto& cause = entry.record.incident.cause;
  // The title must not say that one member flaps if all writes fail.
  const bool is_outage_now = fact_of(alert.rule, {}).topic == Topic::kNoQuorum &&
                             fact_of(part.rule, {}).topic == Topic::kLostMember;
  const bool is_only_notice = alert.severity == Severity::kInfo && part.severity > Severity::kInfo;
  const bool names_incident = is_outage_now || (explains(alert.rule, part.rule) && !is_only_notice);
  if (cause == id && alert.rule != part.rule && names_incident) cause = alert.id;
  return &entry;
}

IncidentBook::Entry* IncidentBook::explained_by(const model::Alert& alert, Joins joins) {
  Entry* best = nullptr;
  // A cause that fires explains more than one that has ended; then one of an open incident, the
  // more severe one, the older one.
  const auto rank = [](const Part& part, const Entry& entry) {
    const auto& incident = entry.record.incident;
    return std::tuple(part.fires, !incident.ended_at, incident.severity,
                      -incident.started_at.time_since_epoch());
  };
  decltype(rank(std::declval<Part>(), std::declval<Entry>())) best_rank{};
  const auto* const rule = find_rule(alert.rule);
  const bool counts_members = rule != nullptr && rule->relations.sign == Sign::kFewerMembers;
  for (const auto& relation : explanations_of(alert.rule)) {
    const auto causes = by_rule_.find({alert.cluster, std::string(relation.cause)});
    if (causes == by_rule_.end()) continue;
    for (const auto& id : causes->second) {
      const auto& part = parts_.at(id);
      // What a member that hangs reported of the cluster still holds.
      const bool is_same = part.rule == alert.rule && scope_of(alert.rule) == Scope::kCluster;
      if (part.hidden && !is_same) continue;
      if (!part.fires && is_trouble_of_monitor(part.rule)) continue;
      if (!relation.concerns(part.subject, alert.subject)) continue;
      if (is_only_info(part.severity, alert)) continue;
      if (relation.joins != joins ||
          !began_in_time(relation.joins, alert.pending_since - part.since))
        continue;
      if (part.until && alert.pending_since > *part.until + kAftermath &&
          needs_present_cause(alert.rule, relation))
        continue;
      auto& entry = entries_.at(part.incident);
      if (!is_open_to(entry.record.incident, alert)) continue;
      // Another member is missing now.
      if (counts_members && entry.record.incident.ended_at) continue;
      if (best != nullptr && rank(part, entry) <= best_rank) continue;
      best = &entry;
      best_rank = rank(part, entry);
    }
  }
  return best;
}

// The alert explains another one that fires: it joins its incident, and becomes the cause if the
// other one was.
IncidentBook::Entry* IncidentBook::taken_over_by(const model::Alert& alert) {
  for (const auto& relation : consequences_of(alert.rule)) {
    if (relation.joins != Joins::kEither) continue;
    const auto effects = by_rule_.find({alert.cluster, std::string(relation.effect)});
    if (effects == by_rule_.end()) continue;
    for (const auto& id : effects->second) {
      const auto& part = parts_.at(id);
      auto& entry = entries_.at(part.incident);
      auto& incident = entry.record.incident;
      if (!part.fires || part.hidden || !relation.concerns(alert.subject, part.subject)) continue;
      if (is_only_info(part.severity, alert) && fades_after_cause(alert.rule)) continue;
      // That members are missing has another cause if it is not the cause itself.
      const auto* const effect = find_rule(part.rule);
      const bool has_other_cause = effect != nullptr &&
                                   effect->relations.sign == Sign::kFewerMembers &&
                                   incident.cause != id;
      if (has_other_cause) continue;
      if (incident.cause == id) incident.cause = alert.id;
      return &entry;
    }
  }
  return nullptr;
}

IncidentBook::Entry& IncidentBook::open(const model::Alert& alert, Now now) {
  const auto started = alert.firing_since.value_or(now.wall);
  const auto seconds = std::chrono::floor<std::chrono::seconds>(started).time_since_epoch();
  const auto id = fmt::format("{}-{}", alert.id, seconds.count());
  auto& entry = entries_[id];
  entry.record.opened_by = *alert.labels;
  auto& incident = entry.record.incident;
  incident.id = id;
  incident.key = incident.cause = alert.id;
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
  part.until = alert.cleared_at.value_or(now.wall);
  count(entry, part, false, part.severity);
  count_outage(alert, part, incident);
  auto& effect = incident.effect;
  end_effect(alert.rule, alert.cleared_at.value_or(now.wall), effect);
  if (effect.rule == alert.rule && effect.subject == alert.subject) effect.paused += alert.paused;
  if (effect.subject == alert.subject && kind_of(alert.rule, {}) == ProblemKind::kMemberDown)
    effect.member_state = alert.member_state;
  if (entry.firing == decltype(entry.firing){}) {
    end(entry, now);
  } else if (incident != before) {
    note_change(part.incident);
  }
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

void IncidentBook::end_missing(Now now) {
  for (auto& [id, entry] : entries_) {
    if (entry.firing == decltype(entry.firing){}) end(entry, now);
  }
}

void IncidentBook::forget_part(const std::string& cluster, Parts::iterator part) {
  const auto same_rule = by_rule_.find({cluster, part->second.rule});
  if (same_rule != by_rule_.end()) {
    same_rule->second.erase(part->first);
    if (same_rule->second.empty()) by_rule_.erase(same_rule);
  }
  parts_.erase(part);
}

void IncidentBook::forget_old(Now now) {
  while (!reopenable_.empty() && reopenable_.begin()->first + kReopens <= now.steady) {
    const auto& incident = entries_.at(reopenable_.begin()->second).record.incident;
    for (const auto& id : incident.alerts) {
      const auto part = parts_.find(id);
      if (part != parts_.end() && part->second.incident == incident.id)
        forget_part(incident.cluster, part);
    }
    ended_.emplace(*incident.ended_at, incident.id);
    reopenable_.erase(reopenable_.begin());
  }
  while (ended_.size() > kMostEnded) {
    const auto id = ended_.begin()->second;
    ended_.erase(ended_.begin());
    entries_.erase(id);
    note_change(id);
  }
}

const IncidentRecord* IncidentBook::of(std::string_view alert_id) const {
  const auto part = parts_.find(alert_id);
  return part == parts_.end() ? nullptr : &entries_.at(part->second.incident).record;
}

std::string IncidentBook::open_incident_of(std::string_view alert_id) const {
  const auto* const found = of(alert_id);
  return found == nullptr || found->incident.ended_at ? std::string() : found->incident.id;
}

const model::Incident* IncidentBook::find(std::string_view id) const {
  const auto found = entries_.find(id);
  return found == entries_.end() ? nullptr : &found->second.record.incident;
}

std::vector<const model::Incident*> IncidentBook::all() const {
  std::vector<const model::Incident*> all;
  all.reserve(entries_.size());
  for (const auto& [id, entry] : entries_) all.push_back(&entry.record.incident);
  std::ranges::sort(all, std::greater(), [](const model::Incident* incident) {
    return std::tuple(!incident->ended_at, incident->started_at);
  });
  return all;
}

Result<void> IncidentBook::add_note(std::string_view id, model::IncidentNote note) {
  const auto found = entries_.find(id);
  if (found == entries_.end())
    return Error{ErrorCode::kNotFound, fmt::format("there is no incident \"{}\"", id)};
  auto& notes = found->second.record.incident.notes;
  // An incident is acknowledged by acknowledging each of its alerts.
  if (!notes.empty() && notes.back() == note) return {};
  if (notes.size() >= kMostNotes)
    return Error{ErrorCode::kResourceExhausted,
                 fmt::format("incident {} has {} notes, which is the maximum", id, kMostNotes)};
  notes.push_back(std::move(note));
  note_change(found->first);
  return {};
}

void IncidentBook::set_analysis(std::string_view id, model::IncidentAnalysis analysis) {
  const auto found = entries_.find(id);
  if (found == entries_.end()) return;
  auto& known = found->second.record.incident.analysis;
  if (known == analysis) return;
  known = std::move(analysis);
  note_change(found->first);
}

void IncidentBook::note_change(const std::string& id) {
  changed_.insert(id);
  ++version_;
}

void IncidentBook::restore(std::vector<IncidentRecord> records) {
  ++version_;
  for (auto& record : records) {
    const auto id = record.incident.id;
    if (record.incident.ended_at) {
      ended_.emplace(*record.incident.ended_at, id);
    } else {
      for (const auto& alert : record.incident.alerts) parts_[alert].incident = id;
    }
    const auto severity = record.incident.severity;
    entries_.insert_or_assign(id, Entry{.record = std::move(record), .highest = severity});
  }
}

IncidentBook::Changes IncidentBook::take_changes() {
  Changes changes;
  for (const auto& id : changed_) {
    const auto found = entries_.find(id);
    changes.emplace(id,
                    found == entries_.end() ? std::nullopt : std::optional(found->second.record));
  }
  changed_.clear();
  return changes;
}

}  // namespace etcdmon::alert
