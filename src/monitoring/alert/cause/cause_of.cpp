// The choice among the recorded causes that explain a problem.
#include "alert/cause/cause_of.hpp"

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <tuple>

#include "alert/rules/explains.hpp"

namespace etcdmon::alert {

namespace {

using model::CauseKind;
using model::RecordedCause;

// A diagnosis changes with the next page of metrics.
constexpr std::chrono::seconds kFollowsDirectly{15};
// Until then, the values of a diagnosis still include the time before the problem.
constexpr std::chrono::seconds kFirstValues{60};
constexpr std::chrono::seconds kFadesWithin{45};

/// How much a diagnosis explains.
enum class Depth : std::uint8_t { kSymptom, kGuess, kEvent, kRoot };

Depth depth_of(const model::Diagnosis& cause) {
  // Each step of a repair changes what the database contains, so a later diagnosis is no deeper.
  if (cause.kind == CauseKind::kDatabase) return Depth::kRoot;
  if (model::is_symptom(cause.kind)) return Depth::kSymptom;
  // A host that returns refuses connections until etcd has started, which does not explain more.
  if (!cause.is_confident() && cause.culprit != model::culprits::kHost) return Depth::kGuess;
  // These say that a member was lost or is returning, but not why.
  const bool is_event = cause.kind == CauseKind::kMemberDown || cause.kind == CauseKind::kSnapshot;
  return is_event ? Depth::kEvent : Depth::kRoot;
}

// Applications do not notice a database that is filling up, and that may last for weeks.
bool goes_unnoticed(const RecordedCause& record) {
  const auto kind = record.diagnosis.kind;
  return (kind == CauseKind::kDatabase || kind == CauseKind::kQuota) &&
         record.severity < model::Severity::kCritical;
}

bool corrects(const RecordedCause& later, const RecordedCause& guess) {
  if (!guess.until || !later.is_cause() || later.since <= guess.since ||
      later.since > *guess.until + kFollowsDirectly ||
      (later.until && later.until <= guess.until) || depth_of(later.diagnosis) != Depth::kRoot)
    return false;
  const auto depth = depth_of(guess.diagnosis);
  if (guess.alerts.empty()) return depth <= Depth::kGuess && !goes_unnoticed(later);
  if (std::ranges::find_first_of(later.alerts, guess.alerts) == later.alerts.end()) return false;
  if (depth != Depth::kRoot) return true;
  const auto lasted = *guess.until - guess.since;
  if (later.until && *later.until - later.since <= lasted) return false;
  if (guess.diagnosis.kind != CauseKind::kDatabase) return lasted < kFirstValues;
  // The content of a database is known as soon as its keys were read. What a quick repair leaves
  // behind does not explain the alarm.
  const auto is_shared = [&later](const std::string& alert) {
    return std::ranges::count(later.alerts, alert) > 0;
  };
  return lasted < kFollowsDirectly && std::ranges::all_of(guess.alerts, is_shared);
}

// The cause of the previous problem is still found while its values fade. That a member is down is
// not derived from values. `seen_until`: how long the effect is known to last, if it has not ended.
bool has_only_faded(const RecordedCause& record, const ProblemRef& effect,
                    WallTime seen_until = WallTime::max()) {
  return record.diagnosis.kind != CauseKind::kMemberDown && record.since < effect.since &&
         record.until && *record.until < effect.since + kFadesWithin &&
         effect.until.value_or(seen_until) > *record.until + kFadesWithin;
}

// Each lost member also has a record of its own, which is older than the record of all of them.
// nullptr: there is no such record, or one of its members had returned at the time in question.
const RecordedCause* record_of_all_lost_members(const model::Diagnosis& one,
                                                const ProblemRef& outage,
                                                std::span<const RecordedCause> records,
                                                std::optional<WallTime> at) {
  if (outage.kind != ProblemKind::kNoQuorum || one.kind != CauseKind::kMemberDown ||
      one.members.size() != 1)
    return nullptr;
  const auto all = std::ranges::find_if(records, [&](const RecordedCause& each) {
    const auto& members = each.diagnosis.members;
    const bool holds = at ? each.overlaps(*at, *at) : outage.until || !each.until;
    return holds && each.diagnosis.kind == CauseKind::kMemberDown && members.size() > 1 &&
           std::ranges::count(members, one.members.front()) > 0 &&
           std::ranges::count(each.alerts, outage.alert) > 0 && explains(each, outage) &&
           each.since <= outage.since + kCorrectedWithin;
  });
  return all == records.end() ? nullptr : &*all;
}

}  // namespace

const RecordedCause* correction_of(const RecordedCause& guess,
                                   std::span<const RecordedCause> records) {
  if (!guess.is_cause()) return nullptr;
  const auto found = std::ranges::find_if(
      records, [&guess](const RecordedCause& later) { return corrects(later, guess); });
  return found == records.end() ? nullptr : &*found;
}

const RecordedCause* cause_of(const ProblemRef& effect, std::span<const RecordedCause> records,
                              std::optional<WallTime> at) {
  if (at && effect.until && *at > *effect.until) at.reset();
  const auto rank = [&](const RecordedCause& record) {
    const auto depth = depth_of(record.diagnosis);
    const bool holds = at ? record.overlaps(*at, *at) : !effect.until && !record.until;
    return std::tuple(
        std::ranges::count(record.alerts, effect.alert) > 0, !has_only_faded(record, effect),
        holds && depth != Depth::kSymptom && record.diagnosis.kind != CauseKind::kSnapshot, depth,
        -record.since.time_since_epoch());
  };
  const RecordedCause* best = nullptr;
  for (const auto& record : records) {
    if (!explains(record, effect) ||
        (at && !record.overlaps(*at - kFirstValues, *at + kFirstValues)))
      continue;
    // It says nothing about a problem for which it was never diagnosed.
    if (has_only_faded(record, effect, at.value_or(WallTime::max())) &&
        std::ranges::count(record.alerts, effect.alert) == 0)
      continue;
    const auto* cause = &record;
    for (const auto* next = correction_of(*cause, records);
         next != nullptr && explains(*next, effect); next = correction_of(*cause, records))
      cause = next;
    if (best == nullptr || rank(*cause) > rank(*best)) best = cause;
  }
  if (best == nullptr) return nullptr;
  const auto* const all = record_of_all_lost_members(best->diagnosis, effect, records, at);
  return all == nullptr ? best : all;
}

}  // namespace etcdmon::alert
