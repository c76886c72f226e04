#include "insight/incident/recorded_cause.hpp"

#include <algorithm>
#include <chrono>
#include <vector>

#include "alert/cause/leading_cause.hpp"
#include "alert/engine_state.hpp"

namespace etcdmon::insight {

namespace {

using model::CauseKind;
using model::RecordedCause;

// Alerts read the values of a minute or more, so a short cause may end before they begin.
constexpr std::chrono::seconds kAlertsFollowWithin{75};

std::optional<RecordedCause> stored_record(const model::Incident& incident,
                                           const std::string& problem) {
  const auto& analysis = incident.analysis;
  if (!analysis || !analysis->cause.is_known() || analysis->cause.kind == CauseKind::kAlert)
    return std::nullopt;
  return RecordedCause{.diagnosis = analysis->cause,
                       .since = analysis->cause_since.value_or(incident.effect.since),
                       .until = analysis->cause_until,
                       .alerts = {problem},
                       .severity = incident.severity};
}

// An earlier release words the same cause differently. In a database, other words are other keys.
bool is_still_found(const model::Diagnosis& cause, std::span<const RecordedCause> records) {
  return cause.kind != CauseKind::kDatabase &&
         std::ranges::any_of(records, [&cause](const RecordedCause& record) {
           return !record.until && record.diagnosis.kind == cause.kind &&
                  record.diagnosis.member == cause.member;
         });
}

}  // namespace

std::optional<RecordedCause> recorded_cause_of(const model::Incident& incident,
                                               std::span<const RecordedCause> records) {
  const auto& effect = incident.effect;
  const auto problem = alert::fingerprint(incident.cluster, effect.rule, effect.subject);
  auto alerts = incident.alerts;
  std::erase(alerts, problem);
  // Its worst problem is over, and a later one keeps it open.
  if (effect.until && !incident.ended_at && !alerts.empty()) {
    const auto* const present = alert::leading_cause(
        records, {.from = WallTime::max(), .to = WallTime::max(), .alerts = alerts});
    if (present != nullptr && present->since > *effect.until) return *present;
  }
  alerts.push_back(problem);
  const alert::CauseQuestion question{
      .from = effect.since - kAlertsFollowWithin,
      .to = effect.until.value_or(incident.ended_at.value_or(WallTime::max())),
      .alerts = alerts,
      .problem = problem,
      .is_open = !effect.until && !incident.ended_at};
  std::vector<RecordedCause> related;
  for (const auto& record : records) {
    if (record.overlaps(question.from, question.to) &&
        std::ranges::find_first_of(record.alerts, incident.alerts) != record.alerts.end())
      related.push_back(record);
  }
  const auto same_as = [](const RecordedCause& one) {
    return [statement = one.diagnosis.statement()](const RecordedCause& other) {
      return other.diagnosis.statement() == statement;
    };
  };
  auto stored = stored_record(incident, problem);
  const bool is_lost = stored && std::ranges::none_of(related, same_as(*stored));
  if (is_lost) {
    auto lost = *stored;
    // `records` has all causes that are found now.
    if (!lost.until && !is_still_found(lost.diagnosis, related)) lost.until = lost.since;
    related.push_back(std::move(lost));
  }
  const auto* const leading = alert::leading_cause(related, question);
  if (leading == nullptr || (is_lost && leading == &related.back())) return stored;
  auto best = *leading;
  // A cause that has returned has not ended.
  for (const auto& record : related) {
    if (same_as(best)(record) && best.until && (!record.until || record.until > best.until))
      best.until = record.until;
  }
  return best;
}

bool is_of_earlier_outage(const RecordedCause& cause, const model::Incident& incident) {
  const auto& outages = incident.outages;
  return cause.until && outages && !outages->ended.empty() && outages->ongoing_since > cause.until;
}

std::optional<WallTime> end_of_cause(const model::Incident& incident) {
  if (incident.analysis && incident.analysis->cause_until) return incident.analysis->cause_until;
  const auto& until = incident.effect.until;
  const bool began_later = incident.analysis && incident.analysis->cause_since > until;
  return until && !began_later ? until : incident.ended_at;
}

}  // namespace etcdmon::insight
