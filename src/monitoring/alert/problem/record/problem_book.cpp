#include "alert/problem/record/problem_book.hpp"

#include <algorithm>
#include <chrono>
#include <memory>
#include <tuple>

#include "alert/engine/end_evidence.hpp"
#include "alert/problem/incident/incident_book.hpp"
#include "alert/problem/present_problems.hpp"
#include "alert/problem/record/phases.hpp"
#include "alert/problem/record/relations.hpp"
#include "alert/rules/ended.hpp"
#include "alert/rules/impact.hpp"

namespace etcdmon::alert {

namespace {

using model::AlertState;

// The message about an end may wait, and the end is checked against each judgement meanwhile.
constexpr std::chrono::minutes kBuiltInKept{60};
constexpr std::chrono::minutes kUsersKept{15};
constexpr std::chrono::seconds kAnswerHolds{30};

Report* report_in(ProblemRecord& record, const std::string& alert_id) {
  const auto found = std::ranges::find_if(
      record.reports, [&alert_id](const Report& report) { return report.alert->id == alert_id; });
  return found == record.reports.end() ? nullptr : &*found;
}

// The engine changes these without publishing the alert again.
auto times_of(const model::Alert& alert) {
  return std::tie(alert.evidence, alert.cleared_at, alert.paused, alert.returned_at);
}

// Users who acknowledged that a certificate would expire must learn that it has.
bool is_emergency(std::string_view rule, std::string_view subject) {
  return impact_of(rule, subject) >= model::Impact::kWritesFail ||
         kind_of(rule, subject) == HeadlineKind::kCertificateExpired;
}

IncidentPlace place_in(const IncidentRecord& record, const model::Alert& alert) {
  const auto label = [&record](const char* name) {
    const auto found = record.opened_by.find(name);
    return found == record.opened_by.end() ? std::string() : found->second;
  };
  const bool is_like_first =
      is_emergency(alert.rule, alert.subject) == is_emergency(label("alertname"), label("subject"));
  const auto& incident = record.incident;
  return {.key = incident.key,
          .id = incident.id,
          .page = is_like_first ? std::string() : incident.key + "-2",
          .opened_by = record.opened_by,
          .is_cause = incident.cause == alert.id};
}

Rank rank_of(const model::Alert& alert) {
  // An alert that has ended is no worse than another for having been more severe.
  const bool has_ended = alert.state == AlertState::kResolved;
  return rank_of(problem_of(alert.rule, alert.subject,
                            has_ended ? model::Severity::kWarning : alert.severity,
                            alert.pending_since));
}

void judge_resolved(Report& report, bool is_pending, const ProblemRecord& record,
                    const model::ClusterView* view, WallTime now) {
  const auto& alert = *report.alert;
  const bool is_settled =
      view == nullptr || end_evidence(alert, facts_of(*view)).proof >= Proof::kSettled;
  set_phase(report, is_settled && !is_pending ? Phase::kOver : Phase::kUnconfirmed, now);
  report.failures_tolerated.reset();
  if (view != nullptr && kinds::kLostMember.has(record.key.family) &&
      view->assessment.quorum.has_quorum == true && has_left(alert, view->observation))
    report.failures_tolerated = view->assessment.quorum.failures_tolerated;
}

std::optional<WallTime> end_of_last_outage(std::span<ProblemRecord* const> records) {
  std::optional<WallTime> end;
  for (const auto* const record : records) end = std::max(end, record->paused_at);
  return end;
}

}  // namespace

std::optional<BlindSpot> ProblemBook::date(model::Assessment& assessment) {
  return look_ ? look_->date(assessment) : std::nullopt;
}

std::vector<Problem> ProblemBook::note(model::ClusterView& view) {
  reported_ = reported_problems(view);
  auto complete = occurrences_.note(reported_, view, look_ ? &*look_ : nullptr);
  view.problems = occurrences_.current();
  return complete;
}

void ProblemBook::restore(SavedProblems saved, std::optional<WallTime> watched_until, Now now) {
  look_.emplace(watched_until, now);
  if (!watched_until) std::erase_if(saved.open, [](const Problem& one) { return !one.until; });
  for (const auto& record : saved.open) {
    if (!record.until) look_->expect(record, now);
  }
  occurrences_.restore(std::move(saved));
}

std::vector<ProblemPtr> ProblemBook::step(const Step& step, Now now) {
  for (const auto& event : step.events) {
    if (event.alert.state == AlertState::kResolved) note_resolved(event.alert, step, now);
  }
  // A list that is still the same object has the same alerts.
  if (step.view == nullptr || !read_ || &**read_ != &*step.view->alerts) follow_alerts(step, now);
  if (!entries_.empty() && !entries_.begin()->first.first) {
    note_departures(step);
    judge_built_in(step, now);
  }
  auto changes = take_changes(now);
  forget_old(now);
  return changes;
}

void ProblemBook::restore(const ProblemRecord& saved) {
  auto& entry = entries_[{!saved.is_built_in, saved.key}];
  entry.record = saved;
  entry.published.reset();
  for (auto& report : entry.record.reports) {
    report.rank = rank_of(*report.alert);
    known_[report.alert->id] = {&entry};
  }
  touch(entry);
  read_.reset();
}

void ProblemBook::note_resolved(const model::Alert& alert, const Step& step, Now now) {
  const auto known = known_.find(alert.id);
  if (known == known_.end()) return;
  auto& entry = *known->second.entry;
  auto& record = entry.record;
  auto& report = *report_in(record, alert.id);
  auto resolved = alert;
  resolved.state = AlertState::kResolved;
  resolved.resolved_at = now.wall;
  resolved.cleared_at = alert.cleared_at.value_or(now.wall);
  add_span(resolved, record);
  report.rank = rank_of(resolved);
  report.alert = std::make_shared<const model::Alert>(std::move(resolved));
  report.phase = Phase::kOver;
  known->second.shown.reset();
  // The problem of the cluster ends with the last of its members' alerts, and a reader may know
  // only an earlier one.
  for (auto& each : record.reports) {
    const auto& other = *each.alert;
    if (&each == &report || (!each.fires() && !record.spans.ended.empty() &&
                             other.resolved_at >= record.spans.ended.back().since))
      each.end = end_of(record, other, step.input, step.incidents.find(each.incident.id));
  }
  touch(entry);
}

// Both maps are sorted by id.
void ProblemBook::follow_alerts(const Step& step, Now now) {
  std::size_t renewed = 0;
  auto known = known_.begin();
  for (const auto& [id, current] : step.alerts) {
    for (; known != known_.end() && known->first < id; ++known)
      note_not_firing(known->first, *known->second.entry, false, step, now);
    const auto* const own =
        known != known_.end() && known->first == id ? &known++->second : nullptr;
    if (current.alert.state != AlertState::kFiring) {
      if (own != nullptr) note_not_firing(id, *own->entry, true, step, now);
    } else if (own == nullptr || !own->shown || own->shown != current.shown) {
      const bool has_only_values = own != nullptr && own->shown &&
                                   !own->entry->record.is_built_in &&
                                   own->shown->labels == current.alert.labels &&
                                   own->shown->evidence == current.alert.evidence;
      if (!has_only_values || ++renewed <= kMostValuesAtOnce) note_firing(current, step, now);
    }
  }
  for (; known != known_.end(); ++known)
    note_not_firing(known->first, *known->second.entry, false, step, now);
  read_.reset();
  if (step.view != nullptr && renewed <= kMostValuesAtOnce) read_ = step.view->alerts;
}

void ProblemBook::note_not_firing(const std::string& id, Entry& entry, bool is_pending,
                                  const Step& step, Now now) {
  auto& report = *report_in(entry.record, id);
  if (report.fires()) {
    auto forgotten = *report.alert;
    forgotten.summary = forgotten_text(forgotten.rule, forgotten.cluster);
    note_resolved(forgotten, step, now);
  }
  if (!entry.record.is_built_in &&
      set_phase(report, is_pending ? Phase::kUnconfirmed : Phase::kOver, now.wall))
    touch(entry);
}

void ProblemBook::note_firing(const AlertRecord& fired, const Step& step, Now now) {
  const auto& alert = fired.alert;
  auto& known = known_[alert.id];
  if (known.entry == nullptr) known.entry = &entry_of(alert);
  const bool is_first = known.shown == nullptr;
  known.shown = fired.shown ? fired.shown : std::make_shared<const model::Alert>(alert);
  auto& record = known.entry->record;
  auto* report = report_in(record, alert.id);
  const bool begins = report == nullptr || !report->fires();
  const auto stage = stage_of(alert);
  if (begins) note_start(alert, record);
  if (report == nullptr) report = &record.reports.emplace_back();
  if (begins) *report = {};
  if (begins || report->alert->pending_since != alert.pending_since)
    report->present_since = alert.returned_at.value_or(alert.pending_since);
  if (begins || report->stage.severity != stage.severity) {
    report->severity_since = now.wall;
    report->rank = rank_of(alert);
  }
  const bool is_current = times_of(*known.shown) == times_of(alert);
  report->alert = is_current ? known.shown : std::make_shared<const model::Alert>(alert);
  report->stage = stage;
  if (const auto* const incident = step.incidents.of(alert.id);
      incident != nullptr && (is_first || incident->incident.id != report->incident.id))
    report->incident = place_in(*incident, alert);
  if (!record.is_built_in) set_phase(*report, phase_of_firing(alert, false), now.wall);
  touch(*known.entry);
}

// The end of an alert must not say that a member works which has left since.
void ProblemBook::note_departures(const Step& step) {
  for (const auto& change : step.changes) {
    if (change.kind != model::EventKind::kMemberRemoved) continue;
    for (auto* const entry : built_in()) {
      for (auto& report : entry->record.reports) {
        const auto& alert = *report.alert;
        const auto member = alert.labels->find("member_id");
        if (report.fires() || entry->record.key.subject.empty() || member == alert.labels->end() ||
            member->second != to_hex(change.member))
          continue;
        report.end = left_text(alert.rule, alert.subject, alert.cluster, ending_of(alert));
      }
    }
  }
}

void ProblemBook::judge_built_in(const Step& step, Now now) {
  const auto entries = built_in();
  note_members(step, now);
  std::vector<ProblemRecord*> records;
  for (auto* const entry : entries) {
    auto& record = *records.emplace_back(&entry->record);
    for (auto& report : record.reports) {
      const auto current = step.alerts.find(report.alert->id);
      if (report.fires())
        judge_firing(current->second, record, report, step, now);
      else
        judge_resolved(report, current != step.alerts.end(), record, step.view, now.wall);
    }
    note_pauses(record, now.wall);
    if (step.view != nullptr) note_absence(record, step.view->assessment);
  }
  if (std::ranges::none_of(entries, &Entry::has_news)) return;
  relate(records, now.wall);
  const auto outage_ended_at = end_of_last_outage(records);
  for (auto* const entry : entries) {
    const auto before = std::exchange(entry->record.outage_ended_at, outage_ended_at);
    if (entry->has_news() || before != outage_ended_at) touch(*entry);
  }
}

void ProblemBook::judge_firing(const AlertRecord& fired, ProblemRecord& record, Report& report,
                               const Step& step, Now now) {
  const auto& alert = fired.alert;
  if (times_of(*report.alert) != times_of(alert)) note_firing(fired, step, now);
  const bool has_stopped =
      step.view != nullptr &&
      end_evidence(alert, facts_of(*step.view), report.severity_since).proof >= Proof::kFading;
  set_phase(report, phase_of_firing(alert, has_stopped), now.wall);
  // One such alert continues while one member returns and another one fails.
  if (record.key.family == ProblemKind::kFewerMembers)
    report.present_since = std::max(report.present_since, missing_since_);
  if (report.answer != fired.step_key && !counts_past(record.key.family)) {
    report.answer = fired.step_key;
    report.answer_holds_from = now.steady + kAnswerHolds;
  }
  const auto* const incident = step.incidents.find(report.incident.id);
  report.incident.is_cause = incident != nullptr && incident->cause == alert.id;
}

void ProblemBook::note_members(const Step& step, Now now) {
  if (step.view == nullptr) return;
  const auto& assessment = step.view->assessment;
  auto missing = assessment.partition.cut_off;
  for (const auto& member : assessment.members) {
    if (!member.state.is_up()) missing.push_back(member.name);
  }
  if (missing_ && *missing_ != missing) missing_since_ = now.wall;
  missing_ = std::move(missing);
}

std::vector<ProblemPtr> ProblemBook::take_changes(Now now) {
  std::vector<ProblemPtr> changes;
  changes.reserve(touched_.size());
  for (auto* const entry : std::exchange(touched_, {})) {
    auto& record = entry->record;
    if (entry->has_news()) ++record.revision;
    entry->published = changes.emplace_back(std::make_shared<const ProblemRecord>(record));
    entry->is_touched = false;
    if (record.is_over() == entry->forgotten_at.has_value()) continue;
    const std::pair key(!record.is_built_in, record.key);
    if (const auto at = std::exchange(entry->forgotten_at, std::nullopt)) {
      over_.erase({*at, key});
    } else {
      entry->forgotten_at = now.steady + (record.is_built_in ? kBuiltInKept : kUsersKept);
      over_.emplace(*entry->forgotten_at, key);
    }
  }
  return changes;
}

void ProblemBook::forget_old(Now now) {
  while (!over_.empty() && over_.begin()->first <= now.steady) {
    const auto entry = entries_.extract(over_.extract(over_.begin()).value().second);
    for (const auto& report : entry.mapped().record.reports) known_.erase(report.alert->id);
    if (entries_.empty()) missing_.reset();
  }
}

ProblemBook::Entry& ProblemBook::entry_of(const model::Alert& alert) {
  const bool is_built_in = find_rule(alert.rule) != nullptr;
  const auto [item, is_new] =
      entries_.try_emplace({!is_built_in, key_of(alert.rule, alert.subject)});
  if (is_new)
    item->second.record = {
        .cluster = alert.cluster, .key = item->first.second, .is_built_in = is_built_in};
  return item->second;
}

void ProblemBook::touch(Entry& entry) {
  if (!std::exchange(entry.is_touched, true)) touched_.push_back(&entry);
}

std::vector<ProblemBook::Entry*> ProblemBook::built_in() {
  std::vector<Entry*> entries;
  for (auto at = entries_.begin(); at != entries_.end() && !at->first.first; ++at)
    entries.push_back(&at->second);
  return entries;
}

}  // namespace etcdmon::alert
