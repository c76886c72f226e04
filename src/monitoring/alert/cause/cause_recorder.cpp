#include "alert/cause/cause_recorder.hpp"

#include <algorithm>
#include <memory>
#include <tuple>
#include <utility>

#include <fmt/format.h>

#include "alert/cause/diagnosis.hpp"
#include "alert/cause/observations.hpp"
#include "alert/rules/circumstances.hpp"
#include "alert/rules/explains.hpp"
#include "alert/rules/rule.hpp"
#include "base/units.hpp"

namespace etcdmon::alert {

namespace {

using model::EventKind;
using model::RecordedCause;

// How exactly a successor knows when a cause was last seen.
constexpr std::chrono::seconds kSaveOpenEvery{30};
// A new monitor needs a minute of values for most diagnoses.
constexpr std::chrono::seconds kFoundAgainWithin{90};
// After a longer time without a monitor, the same cause is recorded anew.
constexpr std::chrono::minutes kLongestUnobserved{5};
// The detail of an event has a limited size.
constexpr std::size_t kMostExplainedAlerts = 64;
// A storm raises most values of all members.
constexpr std::size_t kMostRecordedObservations = 4;

// The record keeps the evidence from the start of the problem, unless more has become known.
bool says_more(const model::Diagnosis& later, const model::Diagnosis& earlier) {
  return std::tuple(later.certainty, later.blocks, later.culprit.size(), later.evidence.size()) >
         std::tuple(earlier.certainty, earlier.blocks, earlier.culprit.size(),
                    earlier.evidence.size());
}

// The size of the keys that fill a database is stated in the present tense, for as long as they do.
bool is_recounted(const model::Diagnosis& later, const model::Diagnosis& earlier) {
  return later.kind == CauseKind::kDatabase && later.is_confident() &&
         later.culprit.starts_with(model::culprits::kLiveKeys) &&
         later.culprit == earlier.culprit && later.text != earlier.text;
}

// What an alert has counted had a cause of its own, and not the one that is found minutes later.
bool is_about_present(const model::Alert& alert, WallTime now) {
  const auto* const rule = find_rule(alert.rule);
  return !alert.cleared_at && rule != nullptr &&
         (!counts_past(rule->problem) || now - alert.pending_since <= kFoundAgainWithin);
}

model::Event event_about(const RecordedCause& record, const std::string& cluster, EventKind kind,
                         std::string text) {
  return {.kind = kind,
          .cluster = cluster,
          .subject = std::string(name_of(record.diagnosis.kind)),
          .text = std::move(text),
          .at = record.until.value_or(record.since),
          .cause = std::make_shared<const RecordedCause>(record)};
}

model::Event start_event(const RecordedCause& record, const std::string& cluster) {
  const auto& cause = record.diagnosis;
  if (!record.is_cause()) {
    const bool is_of_reads = record.start_event() == EventKind::kReadsRose;
    return event_about(
        record, cluster, record.start_event(),
        cause.text + (is_of_reads ? " `etcd-monitor explain` shows how to find the client." : ""));
  }
  auto text = (cause.is_confident() ? "" : "Possible cause: ") + cause.text;
  if (!cause.evidence.empty()) text += ' ' + cause.evidence.front().text + '.';
  return event_about(record, cluster, EventKind::kCauseFound, std::move(text));
}

model::Event end_event(const RecordedCause& record, const std::string& cluster) {
  // The history of writes has whole minutes, so a duration would be too exact.
  if (!record.is_cause()) {
    const auto start = record.start_event();
    return event_about(
        record, cluster,
        start == EventKind::kWritesRose  ? EventKind::kWritesFell
        : start == EventKind::kReadsRose ? EventKind::kReadsFell
                                         : EventKind::kValueFell,
        fmt::format("This rise is {}: {}", record.is_end_known ? "over" : "no longer followed",
                    record.diagnosis.text));
  }
  const auto lasted = human_duration(std::max<Duration>(
      record.until.value_or(record.since) - record.since, std::chrono::seconds(1)));
  const auto end = record.is_end_known
                       ? "ended after " + lasted
                       : fmt::format("had lasted {} when monitoring stopped", lasted);
  return event_about(record, cluster, EventKind::kCauseEnded,
                     fmt::format("This cause {}: {}", end, record.diagnosis.statement()));
}

}  // namespace

void CauseRecorder::note(const model::ClusterView& view, const model::Diagnosis& of_status,
                         std::vector<model::Event>& events) {
  const auto now = view.assessment.at;
  if (!complete_since_) complete_since_ = now.wall;
  RuleDiagnoses diagnoses(symptoms_of(view));
  bool lacks_cause = is_mere_slowness(of_status);
  if (!lacks_cause) found_cause(of_status, nullptr, view);
  for (const auto& alert : *view.alerts) {
    if (!is_about_present(*alert, now.wall)) continue;
    auto cause = diagnoses.of(alert->rule, alert->subject);
    lacks_cause |= !cause.is_known() && alert->firing_since && has_causes(alert->rule) &&
                   alert->severity > model::Severity::kInfo;
    found_cause(std::move(cause), alert.get(), view);
  }
  if (lacks_cause) found_observations(view);
  if (view.circumstances) found_writes(view.circumstances->recent_writes, now);
  if (view.circumstances) found_reads(view.circumstances->risen_reads, now);
  for (auto entry = entries_.begin(); entry != entries_.end();)
    entry = advance(*entry, view, events) ? entry + 1 : entries_.erase(entry);
  publish();
}

CauseRecorder::Entry& CauseRecorder::found(const model::Diagnosis& diagnosis, Now now,
                                           model::RisenLoad load) {
  const RecordedCause fresh{.diagnosis = diagnosis, .since = now.wall, .load = load};
  // Searches from the end, where the latest culprit is.
  const auto last = std::find_if(entries_.rbegin(), entries_.rend(), [&](const Entry& each) {
    const auto& known = each.record.diagnosis;
    // A disk that has stalled is not the same cause as one that is merely slow.
    if (known.blocks && !diagnosis.blocks && diagnosis.culprit != known.culprit) return false;
    return each.may_continue && each.record.start_event() == fresh.start_event() &&
           (is_same_cause(known.key(), diagnosis.key()) ||
            (!each.record.until && is_healing(known.key(), diagnosis.key())));
  });
  auto* entry = last == entries_.rend() ? nullptr : &*last;
  if (entry == nullptr) {
    entry = &entries_.emplace_back(Entry{.record = fresh, .first_found = now.steady});
    note_change(*entry);
  }
  if (std::exchange(entry->record.until, std::nullopt)) note_change(*entry);
  entry->record.is_end_known = true;
  entry->is_found = true;
  entry->last_found = now.wall;
  entry->ends_at = now.steady + kReturnsWithin;
  return *entry;
}

// The values of disks that are slow together waver, and fade one after the other. So fewer of them
// are a new cause only after as long as all were found, or when those values have left the window.
const model::Diagnosis* CauseRecorder::whole_of(const model::Diagnosis& part,
                                                SteadyTime now) const {
  if (part.kind != CauseKind::kDisk || part.blocks) return nullptr;
  for (const auto& entry : entries_) {
    const auto& known = entry.record.diagnosis;
    const auto longest = std::min<Duration>(entry.whole_at - entry.first_found, kReturnsWithin);
    if (entry.is_recorded && known.members.size() > part.members.size() &&
        (!known.blocks || known.culprit == part.culprit) && known.key().agrees_with(part.key()) &&
        now - entry.whole_at < longest)
      return &known;
  }
  return nullptr;
}

void CauseRecorder::found_cause(model::Diagnosis diagnosis, const model::Alert* alert,
                                const model::ClusterView& view) {
  if (!diagnosis.is_known()) return;
  const auto now = view.assessment.at;
  const auto* const whole = whole_of(diagnosis, now.steady);
  const bool is_part = whole != nullptr;
  if (is_part) diagnosis = *whole;
  auto& entry = found(diagnosis, now);
  if (!is_part) entry.whole_at = now.steady;
  auto& record = entry.record;
  // The figures of a database that was half full do not describe the full one.
  const bool is_critical_now = alert != nullptr && alert->severity == model::Severity::kCritical &&
                               record.severity < alert->severity &&
                               !says_more(record.diagnosis, diagnosis);
  // One culprit begins with the other, so the greater one is the more specific.
  auto culprit = std::max(diagnosis.culprit, record.diagnosis.culprit);
  const bool is_better = is_critical_now || says_more(diagnosis, record.diagnosis) ||
                         is_recounted(diagnosis, record.diagnosis);
  if (is_better || culprit != record.diagnosis.culprit) note_change(entry);
  if (is_better) record.diagnosis = std::move(diagnosis);
  record.diagnosis.culprit = std::move(culprit);
  if (alert == nullptr) return;
  // While a problem ends, its diagnosis may change for a moment.
  const auto explains_alert = [alert](const Entry& each) {
    return each.is_recorded && std::ranges::count(each.record.alerts, alert->id) > 0;
  };
  if (alert->state == model::AlertState::kFiring && std::ranges::none_of(entries_, explains_alert))
    entry.is_urgent = true;
  const bool is_new = record.alerts.size() < kMostExplainedAlerts &&
                      std::ranges::count(record.alerts, alert->id) == 0;
  if (is_new) record.alerts.push_back(alert->id);
  if (is_new || alert->severity > record.severity) note_change(entry);
  record.severity = std::max(record.severity, alert->severity);
}

void CauseRecorder::found_writes(const LeadingWrites& writes, Now now) {
  if (!writes.has_risen || writes.group.empty()) return;
  // A rise is still reported for some minutes after its end.
  if (writes.until && std::exchange(ended_rise_, writes.since) == writes.since) return;
  for (auto& other : entries_) {
    const auto& group = other.record.diagnosis.culprit;
    if (other.record.start_event() == EventKind::kWritesRose && group != writes.group)
      other.may_continue = false;
  }
  auto& entry = found({.text = writes.sentence, .culprit = writes.group}, now);
  // The history of writes has weighed them already, and knows when they rose and fell.
  entry.is_urgent = true;
  if (!entry.is_recorded)
    entry.record.since = std::min(std::max(writes.since, writes.began), now.wall);
  entry.last_found = std::min(writes.until.value_or(now.wall), now.wall);
  if (writes.per_second <= entry.peak && !writes.until) return;
  entry.peak = writes.per_second;
  entry.record.diagnosis.text = writes.sentence;
  note_change(entry);
}

void CauseRecorder::found_reads(const RisenReads& reads, Now now) {
  if (reads.sentence.empty()) return;
  const model::Diagnosis rise{.text = reads.sentence, .member = reads.member};
  auto& entry = found(rise, now, reads.load);
  entry.is_urgent = true;
  if (!entry.is_recorded) entry.record.since = std::min(reads.since, now.wall);
  entry.record.is_end_known = !reads.has_become_usual;
  entry.record.load = reads.load;
  if (std::exchange(entry.record.diagnosis, rise) != rise) note_change(entry);
}

void CauseRecorder::found_observations(const model::ClusterView& view) {
  const auto now = view.assessment.at;
  std::size_t count = 0;
  for (const auto& one : observe(symptoms_of(view))) {
    if (one.name.empty() || ++count > kMostRecordedObservations) continue;
    auto& entry =
        found({.member = one.member, .members = {one.member}, .culprit = std::string(one.name)},
              now, model::RisenLoad::kOther);
    if (!entry.is_recorded && one.since) entry.record.since = *one.since;
    auto& text = entry.record.diagnosis.text;
    if (!text.empty() && one.size <= entry.peak) continue;
    entry.peak = one.size;
    text = one.text;
    note_change(entry);
  }
}

bool CauseRecorder::advance(Entry& entry, const model::ClusterView& view,
                            std::vector<model::Event>& events) {
  const auto now = view.assessment.at.steady;
  if (std::exchange(entry.is_found, false)) {
    if (!entry.is_recorded && (entry.is_urgent || now - entry.first_found >= kHolds)) {
      entry.is_recorded = true;
      events.push_back(start_event(entry.record, view.cluster));
      note_change(entry);
    }
    return true;
  }
  const bool is_over = !entry.is_recorded || !entry.may_continue || now >= entry.ends_at;
  if (is_over || !entry.record.until) note_change(entry);
  entry.record.until = entry.last_found;
  if (is_over && entry.is_recorded) {
    events.push_back(end_event(entry.record, view.cluster));
    remember_ended(entry.record);
  }
  return !is_over;
}

void CauseRecorder::remember_ended(const RecordedCause& record) {
  if (ended_.size() == kMostEnded) {
    complete_since_ = std::max<WallTime>(complete_since(), ended_.front().since + Duration(1));
    ended_.erase(ended_.begin());
  }
  ended_.push_back(record);
}

std::vector<RecordedCause> CauseRecorder::recent() const {
  auto all = ended_;
  for (const auto& entry : entries_) all.push_back(entry.record);
  std::ranges::stable_sort(all, {}, &RecordedCause::since);
  return all;
}

void CauseRecorder::note_change(const Entry& entry) {
  is_outdated_ = true;
  is_unsaved_ = is_unsaved_ || entry.is_recorded;
}

void CauseRecorder::publish() {
  if (!std::exchange(is_outdated_, false)) return;
  std::vector<RecordedCause> records;
  for (const auto& entry : entries_) records.push_back(entry.record);
  current_ = records.empty()
                 ? nullptr
                 : std::make_shared<const std::vector<RecordedCause>>(std::move(records));
}

void CauseRecorder::end_all(const std::string& cluster, std::vector<model::Event>& events) {
  for (auto& entry : entries_) {
    note_change(entry);
    if (!entry.record.until) entry.record.is_end_known = false;
    entry.record.until = entry.last_found;
    if (!entry.is_recorded) continue;
    events.push_back(end_event(entry.record, cluster));
    remember_ended(entry.record);
  }
  entries_.clear();
  publish();
}

std::optional<std::vector<RecordedCause>> CauseRecorder::take_unsaved(SteadyTime now) {
  const bool is_due =
      now - saved_at_ >= kSaveOpenEvery && std::ranges::any_of(entries_, &Entry::is_recorded);
  if (!std::exchange(is_unsaved_, false) && !is_due) return std::nullopt;
  saved_at_ = now;
  std::vector<RecordedCause> open;
  for (const auto& entry : entries_) {
    if (!entry.is_recorded) continue;
    auto& record = open.emplace_back(entry.record);
    if (!record.until) record.is_end_known = false;
    record.until = entry.last_found;
  }
  return open;
}

void CauseRecorder::restore(std::vector<RecordedCause> saved, Now now) {
  for (auto& record : saved) {
    const auto last = record.until.value_or(record.since);
    entries_.push_back({.record = std::move(record),
                        .last_found = last,
                        .ends_at = now.steady + kFoundAgainWithin,
                        .is_recorded = true,
                        .may_continue = now.wall - last <= kLongestUnobserved});
    note_change(entries_.back());
  }
  publish();
}

}  // namespace etcdmon::alert
