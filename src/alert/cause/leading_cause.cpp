#include "alert/cause/leading_cause.hpp"

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <tuple>

#include "alert/cause/explains.hpp"

namespace etcdmon::alert {

namespace {

using model::CauseKind;
using model::RecordedCause;

// A diagnosis changes with the next page of metrics.
constexpr std::chrono::seconds kFollowsDirectly{15};
// Until then, the values of a diagnosis still include the time before the problem.
constexpr std::chrono::seconds kFirstValues{60};

/// How much a diagnosis explains.
enum class Depth : std::uint8_t { kSymptom, kGuess, kEvent, kRoot };

Depth depth_of(const model::Diagnosis& cause) {
  // Each step of a repair changes what the database contains, so a later diagnosis is no deeper.
  if (cause.kind == CauseKind::kDatabase) return Depth::kRoot;
  if (model::is_symptom(cause.kind)) return Depth::kSymptom;
  if (!cause.is_confident()) return Depth::kGuess;
  // These say that a member was lost or is returning, but not why.
  const bool is_event = cause.kind == CauseKind::kMemberDown || cause.kind == CauseKind::kSnapshot;
  return is_event ? Depth::kEvent : Depth::kRoot;
}

// Applications do not notice a database that is filling up, and that may last for weeks.
int urgency_of(const RecordedCause& record) {
  const auto kind = record.diagnosis.kind;
  const bool is_standing = (kind == CauseKind::kDatabase || kind == CauseKind::kQuota) &&
                           record.severity < model::Severity::kCritical;
  return is_standing ? -1 : static_cast<int>(record.severity);
}

bool explains_any(const RecordedCause& record, std::span<const std::string> alerts) {
  return std::ranges::find_first_of(record.alerts, alerts) != record.alerts.end();
}

bool corrects(const RecordedCause& later, const RecordedCause& guess) {
  if (!guess.until || !later.is_cause() || later.since <= guess.since ||
      later.since > *guess.until + kFollowsDirectly ||
      (later.until && later.until <= guess.until) || depth_of(later.diagnosis) != Depth::kRoot)
    return false;
  const auto depth = depth_of(guess.diagnosis);
  if (guess.alerts.empty()) return depth <= Depth::kGuess && urgency_of(later) >= 0;
  if (!explains_any(later, guess.alerts)) return false;
  if (depth != Depth::kRoot) return true;
  const auto lasted = *guess.until - guess.since;
  if (later.until && *later.until - later.since <= lasted) return false;
  if (guess.diagnosis.kind != CauseKind::kDatabase) return lasted < kFirstValues;
  // The content of a database is known as soon as its keys were read. What a quick repair leaves
  // behind does not explain the alarm.
  return lasted < kFollowsDirectly && std::ranges::all_of(
                                          guess.alerts,
                                          [&later](const std::string& alert) {
                                            return std::ranges::count(later.alerts, alert) > 0;
                                          });
}

auto rank_of(const RecordedCause& record, const CauseQuestion& question) {
  const auto depth = depth_of(record.diagnosis);
  const bool is_present = question.is_open && !record.until && depth != Depth::kSymptom &&
                          record.diagnosis.kind != CauseKind::kSnapshot;
  return std::tuple(is_present, std::ranges::count(record.alerts, question.problem) > 0,
                    urgency_of(record), depth, -record.since.time_since_epoch());
}

}  // namespace

const RecordedCause* correction_of(const RecordedCause& guess,
                                   std::span<const RecordedCause> records) {
  if (!guess.is_cause()) return nullptr;
  const auto found = std::ranges::find_if(
      records, [&guess](const RecordedCause& later) { return corrects(later, guess); });
  return found == records.end() ? nullptr : &*found;
}

const RecordedCause* leading_cause(std::span<const RecordedCause> records,
                                   const CauseQuestion& question) {
  const RecordedCause* best = nullptr;
  for (const auto& record : records) {
    if (!record.is_cause() || !record.overlaps(question.from, question.to) ||
        (!question.alerts.empty() && !explains_any(record, question.alerts)))
      continue;
    const auto* cause = &record;
    while (const auto* const correction = correction_of(*cause, records)) cause = correction;
    if (best == nullptr || rank_of(*cause, question) > rank_of(*best, question)) best = cause;
  }
  return best;
}

const RecordedCause* cause_of(const Effect& effect, std::span<const RecordedCause> records,
                              std::optional<WallTime> at) {
  if (at && effect.until && *at > *effect.until) at.reset();
  const auto rank = [&](const RecordedCause& record) {
    const auto depth = depth_of(record.diagnosis);
    const bool holds = at ? record.overlaps(*at, *at) : !effect.until && !record.until;
    return std::tuple(
        std::ranges::count(record.alerts, effect.alert) > 0,
        holds && depth != Depth::kSymptom && record.diagnosis.kind != CauseKind::kSnapshot, depth,
        -record.since.time_since_epoch());
  };
  const RecordedCause* best = nullptr;
  for (const auto& record : records) {
    if (!explains(record, effect) ||
        (at && !record.overlaps(*at - kFirstValues, *at + kFirstValues)))
      continue;
    const auto* cause = &record;
    for (const auto* next = correction_of(*cause, records);
         next != nullptr && explains(*next, effect); next = correction_of(*cause, records))
      cause = next;
    if (best == nullptr || rank(*cause) > rank(*best)) best = cause;
  }
  return best;
}

}  // namespace etcdmon::alert
