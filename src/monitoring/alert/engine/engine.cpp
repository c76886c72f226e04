#include "alert/engine/engine.hpp"

#include <algorithm>
#include <cmath>
#include <utility>

#include "alert/engine/end_evidence.hpp"
#include "alert/rules/dead_rule.hpp"
#include "alert/rules/ended.hpp"
#include "alert/rules/impact.hpp"
#include "alert/rules/loss_rules.hpp"

namespace etcdmon::alert {

using model::Alert;
using model::AlertEvent;
using model::AlertState;
using model::Severity;

namespace {

// Reading::recent covers this time, so it exceeds the limit for as long after a problem.
constexpr std::chrono::minutes kRecent{1};

// A problem that was absent for longer is a new one when it returns, and has to wait again. This is
// longer than the pauses of a disk that stalls every few minutes.
constexpr std::chrono::minutes kLongestPause{4};

// Between steps that have too many events for one. Requests and pulses need the loop meanwhile.
constexpr std::chrono::milliseconds kBetweenParts{25};

constexpr std::size_t at(Severity severity) {
  return static_cast<std::size_t>(severity);
}

// The highest severity whose limit the value passes.
std::optional<Severity> severity_of(const ActiveRule& active, const Reading& reading) {
  for (std::size_t s = kSeverities; s-- > 0;) {
    const auto& own = active.tuning.limits[s];
    if (own && active.rule->passes(reading.value, reading.limit.value_or(*own)))
      return static_cast<Severity>(s);
  }
  return std::nullopt;
}

// How long a severity must be held; nullopt: the rule does not use it.
std::optional<std::chrono::seconds> wait_of(const ActiveRule& active, std::size_t severity) {
  const bool used = !active.rule->measures() || active.tuning.limits[severity].has_value();
  return used ? std::optional(active.tuning.wait[severity]) : std::nullopt;
}

// The first severity to fire: a lower severity may have a shorter wait.
Severity first_severity(const ActiveRule& active, Severity found) {
  auto first = found;
  for (std::size_t s = at(found); s-- > 0;) {
    const auto wait = wait_of(active, s);
    if (wait && *wait < active.tuning.wait[at(first)]) first = static_cast<Severity>(s);
  }
  return first;
}

bool is_worse(const Rule& rule, double value, std::optional<double> than) {
  return !than || (rule.beyond == Rule::Beyond::kAbove ? value > *than : value < *than);
}

// An alert starts only if both the last minute and the newest sample show its problem.
std::optional<double> milder_short_value(const Rule& rule, const Reading& reading) {
  const bool is_milder =
      reading.latest && (!reading.recent || is_worse(rule, *reading.recent, reading.latest));
  return is_milder ? reading.latest : reading.recent;
}

std::string_view subject_in(const AlertRecord* record) {
  return record->alert.subject;
}

// `records` are sorted by subject.
AlertRecord* record_about(const std::vector<AlertRecord*>& records, std::string_view subject) {
  const auto at = std::ranges::lower_bound(records, subject, {}, &subject_in);
  return at != records.end() && (*at)->alert.subject == subject ? *at : nullptr;
}

bool is_busy(const RuleInput& input, const Reading& reading) {
  if (reading.member == Reading::kCluster) return false;
  const auto id = input.assessment.members[reading.member].id;
  return input.assessment.has_verdict(model::Check::kDefragmenting, id) ||
         input.assessment.has_verdict(model::Check::kBackendBusy, id) ||
         input.members[reading.member].values.get(model::Metric::kDefragInflight) == 1;
}

// Whether only the window of a value that is within its limit now still has the problem. `known`:
// its alert; nullptr: none.
bool has_ended(const ActiveRule& active, const AlertRecord* known, const Reading& reading,
               Now now) {
  if (known == nullptr) return reading.recent && !severity_of(active, {.value = *reading.recent});
  const bool fires = known->alert.state == AlertState::kFiring;
  return now.steady - known->last_true >= (fires ? active.rule->values.pause : kLongestPause);
}

// The problem is back. The time without it is subtracted from the duration of an outage; a milder
// problem that comes and goes counts as one.
void note_return(Alert& alert, WallTime since) {
  const auto cleared = std::exchange(alert.cleared_at, std::nullopt);
  if (!cleared) return;
  if (!stops_writes(alert.rule)) alert.is_end_unobserved = false;
  if (!stops_writes(alert.rule) || since <= *cleared) return;
  alert.paused += since - *cleared;
  alert.returned_at = since;
}

// A pause that would have ended the alert, had it fired, also ends the problem of a pending one:
// what returns may have another cause. Its wait continues, as with Prometheus, so that a problem
// that keeps returning is reported.
bool begins_anew(const Rule& rule, const AlertRecord& record, Now now) {
  return rule.measures() && record.alert.state == AlertState::kPending && record.alert.cleared_at &&
         now.steady - record.last_true >= std::max<Duration>(rule.values.pause, kRecent);
}

// Whether this rule found it.
bool is_of(const Alert& alert, const ActiveRule& active) {
  return active.tuning.enabled && active.rule->name == alert.rule &&
         alert.subject.ends_with(active.tag);
}

// True if Alert::member_state has changed.
bool note_member_state(AlertRecord& record, model::State found, Now now) {
  using enum model::State;
  const auto time_as = [&record](model::State state) -> Duration& {
    const auto index = std::ranges::find(kSilentStates, state) - kSilentStates.begin();
    return record.time_by_state.at(static_cast<std::size_t>(index));
  };
  auto& alert = record.alert;
  // Only the result is saved, so it stands for all the time before a restart.
  if (record.remembered)
    time_as(alert.member_state) = std::max<Duration>(now.wall - alert.pending_since, Duration(0));
  time_as(found) +=
      record.remembered ? Duration(1) : std::max(now.steady - record.last_true, Duration(1));
  const auto total = time_as(kUnknown) + time_as(kOutOfReach) + time_as(kDown);
  auto mostly = kUnknown;
  for (const auto known : {kOutOfReach, kDown}) {
    if (2 * time_as(known) > total) mostly = known;
  }
  return std::exchange(alert.member_state, mostly) != mostly;
}

}  // namespace

Engine::Engine(std::string cluster, const std::vector<ActiveRule>& rules, promql::Labels labels)
    : cluster_(std::move(cluster)), labels_(std::move(labels)) {
  set_rules(rules);
}

void Engine::set_rules(const std::vector<ActiveRule>& rules) {
  user_rules_.set(rules);
  slots_.clear();
  slots_.reserve(rules.size());
  for (const bool users : {false, true}) {
    built_in_ = users ? slots_.size() : 0;
    for (const auto& active : rules) {
      if ((active.user != nullptr) != users) continue;
      auto& slot = slots_.emplace_back();
      slot.active = active;
      slot.asked = user_rules_.find(active.user.get());
    }
  }
  blind_.outdated = true;
  index();
}

void Engine::restore(EngineState state, SteadyTime grace_until) {
  state_ = std::move(state);
  grace_until_ = grace_until;
  for (auto& [id, record] : state_) {
    record.remembered = true;
    record.last_true = record.last_found;
    add_cluster_labels(record.alert, labels_);
    touch(record);
    const auto& alert = record.alert;
    const auto* const rule = find_rule(alert.rule);
    const auto restore = rule == nullptr ? nullptr : rule->values.restore;
    if (restore != nullptr && alert.value && alert.state == AlertState::kFiring)
      restore(*alert.value, memory_);
  }
  reorder();
  index();
}

void Engine::index() {
  has_unknown_rules_ = false;
  indexed_ = true;
  for (auto& slot : slots_) {
    slot.records.clear();
    slot.held.clear();
    slot.evaluation = 0;
  }
  for (auto& [id, record] : state_) {
    const auto slot = std::ranges::find_if(
        slots_, [&alert = record.alert](const Slot& s) { return is_of(alert, s.active); });
    if (slot == slots_.end())
      has_unknown_rules_ = true;
    else
      slot->records.push_back(&record);
  }
  for (auto& slot : slots_) std::ranges::sort(slot.records, {}, &subject_in);
}

void Engine::touch(AlertRecord& record) {
  record.shown.reset();
  published_.outdated = true;
}

// Whether an alert appeared, disappeared or changed its severity.
void Engine::reorder() {
  published_.order.clear();
  published_.outdated = true;
}

void Engine::find_blind_rules(const RuleInput& seen) {
  if (!blind_.outdated) return;
  // Until members answer, missing data says nothing new about the built-in rules.
  const bool all_answer = all_members_answer(seen);
  blind_.outdated = !all_answer;
  blind_.rules.clear();
  for (auto& slot : slots_) {
    const auto& rule = *slot.active.rule;
    if (!slot.active.tuning.enabled) continue;
    const auto* const asked = slot.asked;
    if (asked != nullptr && (!asked->missing_series.empty() || !asked->result.fault.empty())) {
      blind_.rules.push_back(
          {std::string(rule.name) + slot.active.tag, asked->missing_series, asked->result.fault});
    } else if (rule.measures() && rule.values.missing_because.empty()) {
      slot.is_blind = !slot.has_data && (all_answer || slot.is_blind);
      if (slot.is_blind) blind_.rules.push_back({std::string(rule.name), {}, {}, true});
    }
  }
}

std::vector<AlertEvent> Engine::step(Now now, const RuleInput& seen) {
  Events events;
  const auto news =
      seen.series == nullptr ? UserRules::News{} : user_rules_.step(now, *seen.series, state_);
  blind_.outdated = blind_.outdated || news.data_changed;
  find_blind_rules(seen);
  auto input = seen;
  input.blind = blind_.rules;
  if (has_unknown_rules_) resolve_unknown_rules(now, events);
  due_.built_in = SteadyTime::max();
  for (auto& slot : std::span(slots_).first(built_in_)) evaluate(slot, now, input, events);
  // User rules depend on metrics pages, and most steps have no new one.
  if (std::exchange(indexed_, false) || news.evaluated || now.steady >= due_.users)
    evaluate_user_rules(now, input, events);
  last_step_ = now.steady;
  return events;
}

void Engine::evaluate_user_rules(Now now, const RuleInput& input, Events& events) {
  const auto due = std::exchange(due_.built_in, SteadyTime::max());
  // Each step looks at all alerts, so the number of steps must not grow with theirs.
  constexpr std::size_t kMostSteps = 512;
  const auto enough = events.size() + std::max(kEventsPerStep, state_.size() / kMostSteps);
  auto rest = std::span(slots_).subspan(built_in_);
  for (; !rest.empty() && events.size() < enough; rest = rest.subspan(1))
    evaluate(rest.front(), now, input, events);
  due_.users = std::exchange(due_.built_in, due);
  if (!rest.empty()) due_.users = now.steady + kBetweenParts;
}

void Engine::evaluate(Slot& slot, Now now, const RuleInput& input, Events& events) {
  if (!slot.active.tuning.enabled) return;
  if (slot.active.user) {
    if (!evaluate_user_rule(slot, now, input, events)) return;
  } else if (slot.active.rule->measures()) {
    measure(slot, now, input, events);
  } else {
    findings_.clear();
    add_findings(*slot.active.rule, input, findings_);
    if (findings_.size() > 1) std::ranges::stable_sort(findings_, {}, &Finding::subject);
    for (auto& finding : findings_) found(slot, std::move(finding), now, input, events);
  }
  if (!slot.records.empty()) resolve_missing(slot, now, input, events);
}

std::optional<SteadyTime> Engine::next_due() const {
  const auto due = std::min(due_.built_in, due_.users);
  return due == SteadyTime::max() ? std::nullopt : std::optional(due);
}

// False if the rule could not be evaluated: then no alert resolves.
bool Engine::evaluate_user_rule(Slot& slot, Now now, const RuleInput& input, Events& events) {
  const auto* const asked = slot.asked;
  if (asked == nullptr || asked->evaluations == 0) return false;
  if (slot.evaluation != asked->evaluations) take_evaluation(slot, now, input, events);
  for (std::size_t i = 0; i < slot.held.size(); ++i) {
    const auto severity = slot.active.user->severity(asked->result.found[i]);
    hold(slot, *slot.held[i], severity, now, events, severity);
  }
  return asked->result.fault.empty();
}

void Engine::take_evaluation(Slot& slot, Now now, const RuleInput& input, Events& events) {
  const auto& asked = *slot.asked;
  const auto& found = asked.result.found;
  // The findings of the last evaluation were true until now.
  for (auto* const record : slot.held) record->last_found = last_step_;
  const auto last = std::exchange(slot.evaluation, asked.evaluations);
  const bool first = last == 0;  // there were other rules before
  slot.has_data = asked.missing_series.empty();
  slot.worst = asked.result.worst;
  if (asked.result.as_before && last + 1 == asked.evaluations) {
    for (std::size_t i = 0; i < found.size(); ++i) {
      const auto& alert = slot.held[i]->alert;
      if (alert.value == found[i].value && alert.threshold == asked.result.threshold) continue;
      renew(*slot.held[i], finding_of(asked, found[i], cluster_));
    }
    return;
  }
  slot.held.clear();
  auto findings = findings_of(asked, slot.active.tag, cluster_);
  for (std::size_t i = 0; i < findings.size(); ++i) {
    auto& finding = findings[i];
    auto* const known = record_about(slot.records, finding.subject);
    const auto named = std::ranges::find_if(slot.records, [&](const AlertRecord* record) {
      return known == nullptr && is_unnamed_series_of(record->alert, *found[i].labels);
    });
    if (named != slot.records.end())
      finding.subject = (*named)->alert.subject;
    else if (known == nullptr || first)
      introduce(finding, *slot.active.user, found[i], input);
    const bool corrected = known != nullptr && first && relabel(*known, finding, finding.severity);
    auto& record = record_of(slot, finding, now, input, events);
    renew(record, std::move(finding));
    if (corrected && record.alert.state == AlertState::kFiring)
      events.push_back({AlertEvent::What::kChanged, record.alert, now.wall});
    slot.held.push_back(&record);
  }
}

// Whether there is data, and which value is the worst.
void Engine::note_readings(Slot& slot, const RuleInput& input) {
  if (slot.has_data == readings_.empty()) blind_.outdated = true;
  slot.has_data = !readings_.empty();
  slot.worst.reset();
  slot.limit.reset();
  auto member = Reading::kCluster;
  for (const auto& reading : readings_) {
    if (!is_worse(*slot.active.rule, reading.value, slot.worst)) continue;
    slot.worst = reading.value;
    slot.limit = reading.limit;
    member = reading.member;
  }
  slot.worst_subject.clear();
  if (member != Reading::kCluster) slot.worst_subject = subject_of(input.seen.members[member]);
}

void Engine::measure(Slot& slot, Now now, const RuleInput& input, Events& events) {
  const auto& rule = *slot.active.rule;
  readings_.clear();
  rule.measure(input, memory_, readings_);
  note_readings(slot, input);
  // If the worst value is within the only limit, all others are too.
  if (!slot.worst || (!slot.limit && !severity_of(slot.active, {.value = *slot.worst}))) return;
  for (const auto& reading : readings_) {
    const auto severity = severity_of(slot.active, reading);
    // The subject of a member changes as soon as its id is known.
    const bool nameless =
        reading.member != Reading::kCluster && input.seen.members[reading.member].entry.id.none();
    if (!severity || nameless) continue;
    const auto at_most = slot.active.tuning.severity ? Severity::kCritical : reading.at_most;
    Finding finding{.severity = std::min(*severity, at_most), .value = reading.value};
    if (reading.member != Reading::kCluster) {
      const auto& facts = input.seen.members[reading.member];
      finding.subject = subject_of(facts);
      finding.member = facts.entry.id;
    }
    const double limit = reading.limit.value_or(*slot.active.tuning.limits[at(*severity)]);
    finding.threshold = limit;
    auto* const known = record_about(slot.records, finding.subject);
    // The values of the last minutes say nothing about a member that is down now.
    const bool is_dead = reading.member < input.assessment.members.size() &&
                         input.assessment.members[reading.member].state.is_silent();
    const bool is_new = known == nullptr || known->alert.state == AlertState::kPending;
    const auto current = is_new ? milder_short_value(rule, reading) : reading.recent;
    const auto present = current ? severity_of(slot.active, {.value = *current}) : severity;
    if (is_dead && is_new) continue;
    if (is_dead && kinds::kSymptoms.has(rule.problem)) {
      known->end_delay = {};  // it lasted until the member went down
      continue;
    }
    if (known == nullptr && rule.values.not_while_busy && is_busy(input, reading)) continue;
    if (!present && has_ended(slot.active, known, reading, now)) continue;
    // The text about a member depends on the value only, so it is rewritten only with a new value.
    // But the text of an obstacle may have replaced it, and a forecast ends when the database is
    // full, even if its size has not changed.
    const bool is_full = rule.problem == ProblemKind::kLittleSpace &&
                         input.assessment.has_verdict(model::Check::kAlarmNospace);
    const bool is_same = known != nullptr && known->alert.evidence == model::Evidence::kFound &&
                         reading.member != Reading::kCluster && !is_full &&
                         known->alert.value == finding.value &&
                         known->alert.threshold == finding.threshold;
    if (!is_same) rule.say({input, reading.member, reading.value, limit}, finding);
    auto& record = is_same ? *known : record_of(slot, finding, now, input, events);
    if (!is_same) renew(record, std::move(finding));
    // As for its start, an alert becomes more severe only if the newest sample shows that too.
    const auto newest = milder_short_value(rule, reading);
    const auto shown = newest && !is_new ? severity_of(slot.active, {.value = *newest}) : at_most;
    record.at_most = std::min(at_most, shown.value_or(Severity::kInfo));
    if (present) record.end_delay = reading.recent && !is_dead ? kRecent : Duration(0);
    hold(slot, record, *severity, now, events, present);
  }
}

AlertRecord& Engine::record_of(Slot& slot, const Finding& finding, Now now, const RuleInput& input,
                               Events& events) {
  if (auto* const known = record_about(slot.records, finding.subject)) return *known;
  const auto& rule = *slot.active.rule;
  const auto id = fingerprint(rule.from_monitor ? "" : cluster_, rule.name, finding.subject);
  auto& record = state_[id];
  auto& alert = record.alert;
  alert.id = id;
  alert.cluster = cluster_;
  alert.rule = rule.name;
  alert.subject = finding.subject;
  slot.records.insert(
      std::ranges::lower_bound(slot.records, std::string_view(alert.subject), {}, &subject_in),
      &record);
  alert.severity = first_severity(slot.active, finding.severity);
  alert.summary = finding.summary;
  alert.summary_after_outage = finding.summary_after_outage;
  alert.detail = finding.detail;
  alert.value = finding.value;
  alert.threshold = finding.threshold;
  alert.runbook = slot.active.user ? finding.runbook : runbook_of(rule.name);
  alert.labels = labels_of(alert, finding);
  const auto since = std::min(finding.since.value_or(now.steady), now.steady);
  alert.pending_since = now.wall - (now.steady - since);
  // The duration of a user's alert is how long it fired.
  alert.is_start_unobserved = !slot.active.user && input.assessment.is_start_unobserved(since);
  // Such a problem may be reported by two rules in turn, of which neither would ever fire.
  const bool waits_since_problem = rule.absence || rule.problem == ProblemKind::kCutOffMember;
  record.pending_since = waits_since_problem ? since : now.steady;
  record.last_true = now.steady;
  touch(record);
  reorder();
  const bool waits = slot.active.tuning.wait[at(alert.severity)].count() > 0;
  if (waits) events.push_back({AlertEvent::What::kPending, alert, now.wall});
  return record;
}

void Engine::found(Slot& slot, Finding finding, Now now, const RuleInput& input, Events& events) {
  const auto& fixed = slot.active.tuning.severity;
  if (fixed && !slot.active.rule->measures()) finding.severity = *fixed;
  const auto severity = finding.severity;
  auto& record = record_of(slot, finding, now, input, events);
  const bool may_fire = !finding.stays_pending || record.alert.state == AlertState::kFiring;
  if (may_fire && finding.since)
    note_return(record.alert, now.wall - (now.steady - *finding.since));
  if (note_member_state(record, finding.member_state, now)) touch(record);
  if (kinds::kLostMember.has(slot.active.rule->problem) && record.alert.voters == 0)
    record.alert.voters = cluster_size_with(record.alert.subject, input.assessment);
  const bool is_another_loss = reports_another_loss(record.alert, finding);
  renew(record, std::move(finding));
  if (is_another_loss) events.push_back({AlertEvent::What::kChanged, record.alert, now.wall});
  hold(slot, record, severity, now, events, may_fire ? std::optional(severity) : std::nullopt);
}

void Engine::renew(AlertRecord& record, Finding finding) {
  auto& alert = record.alert;
  record.has_own_next = finding.next.has_value();
  if (finding.next && *finding.next != *alert.next) {
    alert.next = *finding.next;
    touch(record);
  }
  const bool same_annotations = *alert.annotations == finding.annotations;
  const bool same = alert.summary == finding.summary && alert.detail == finding.detail &&
                    alert.value == finding.value && alert.threshold == finding.threshold &&
                    alert.summary_after_outage == finding.summary_after_outage;
  if (same && same_annotations) return;
  if (!same_annotations) alert.annotations = std::move(finding.annotations);
  alert.summary = std::move(finding.summary);
  alert.summary_after_outage = std::move(finding.summary_after_outage);
  alert.detail = std::move(finding.detail);
  alert.value = finding.value;
  alert.threshold = finding.threshold;
  touch(record);
}

// After a restart: nothing is known about the condition between the last evaluation before and now,
// so this time does not count for the waits of a pending alert or of a higher severity.
void Engine::skip_unobserved_time(AlertRecord& record, Now now) {
  const auto unobserved = now.steady - record.last_found;
  for (auto& since : record.held_since) {
    if (since != AlertRecord::kNotHeld) since += unobserved;
  }
  auto& alert = record.alert;
  if (alert.state != AlertState::kPending) return;
  record.pending_since += unobserved;
  // The first look would have shown the end of these. Any other problem may have had a pause.
  const auto* const rule = find_rule(alert.rule);
  if (rule != nullptr &&
      (rule->absence || impact_of(alert.rule, alert.subject) > model::Impact::kSlow))
    return;
  alert.pending_since += unobserved;
  touch(record);
}

// It holds now, with at least this severity.
void Engine::hold(const Slot& slot, AlertRecord& record, Severity severity, Now now, Events& events,
                  std::optional<Severity> present) {
  if (std::exchange(record.remembered, false)) skip_unobserved_time(record, now);
  record.last_found = now.steady;
  if (present) {
    if (begins_anew(*slot.active.rule, record, now)) {
      record.alert.pending_since = now.wall;
      record.alert.is_start_unobserved = false;
      touch(record);
      events.push_back({AlertEvent::What::kPending, record.alert, now.wall});
    }
    record.last_true = now.steady;
    record.unobserved_since.reset();
    note_return(record.alert, now.wall);
  }
  for (std::size_t s = 0; s < kSeverities; ++s) {
    auto& since = record.held_since[s];
    if (s > at(severity))
      since = AlertRecord::kNotHeld;
    else if (since == AlertRecord::kNotHeld)
      since = now.steady;
  }
  const auto& alert = record.alert;
  const bool firing = alert.state == AlertState::kFiring;
  if (!firing && !present) return;
  const auto most = firing ? std::max(present.value_or(alert.severity), alert.severity) : *present;
  update_severity(slot, record, std::min(severity, most), now, events);
}

// Which severity has been held long enough, and whether that is a change.
void Engine::update_severity(const Slot& slot, AlertRecord& record, Severity severity, Now now,
                             Events& events) {
  auto& alert = record.alert;
  const bool pending = alert.state == AlertState::kPending;
  std::optional<Severity> due_severity;
  for (std::size_t s = 0; s <= at(severity); ++s) {
    const auto wait = wait_of(slot.active, s);
    if (!wait) continue;
    // A finding holds as a whole, with a severity that may change; a value holds for each limit
    // that it exceeds.
    const auto since = slot.active.rule->measures() ? record.held_since[s] : record.pending_since;
    if (now.steady - since >= *wait)
      due_severity = static_cast<Severity>(s);
    else if (pending || s > at(alert.severity))
      due_.built_in = std::min(due_.built_in, since + *wait);
  }
  // An alert that fires stays as severe if its value now comes from a weaker source.
  const auto at_most = pending ? record.at_most : std::max(record.at_most, alert.severity);
  if (due_severity) due_severity = std::min(*due_severity, at_most);
  const auto label = [&](Severity as) {
    if (alert.severity == as) return;
    alert.severity = as;
    auto labels = *alert.labels;
    labels["severity"] = severity_label(slot, record, as);
    alert.labels = std::move(labels);
    touch(record);
    reorder();
  };
  if (pending) {
    label(due_severity.value_or(std::min(first_severity(slot.active, severity), at_most)));
    if (!due_severity || yields(slot, alert)) return;
    alert.state = AlertState::kFiring;
    alert.firing_since = now.wall;
    touch(record);
    events.push_back({AlertEvent::What::kFiring, alert, now.wall});
  } else if (due_severity) {
    const bool worse = *due_severity > alert.severity;
    label(*due_severity);
    if (worse) events.push_back({AlertEvent::What::kChanged, alert, now.wall});
  }
}

void Engine::resolve_unknown_rules(Now now, Events& events) {
  has_unknown_rules_ = false;
  reorder();
  for (auto entry = state_.begin(); entry != state_.end();) {
    auto& alert = entry->second.alert;
    const bool has_no_rule = std::ranges::none_of(
        slots_, [&alert](const Slot& slot) { return is_of(alert, slot.active); });
    if (!has_no_rule) {
      ++entry;
      continue;
    }
    if (alert.state == AlertState::kFiring)
      resolve(entry->second, retired_text(alert), now, events);
    entry = state_.erase(entry);
  }
}

}  // namespace etcdmon::alert
