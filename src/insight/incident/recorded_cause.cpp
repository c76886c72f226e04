#include "insight/incident/recorded_cause.hpp"

#include <algorithm>
#include <chrono>
#include <tuple>
#include <vector>

#include "alert/engine_state.hpp"

namespace etcdmon::insight {

namespace {

using model::CauseKind;
using model::RecordedCause;

// Alerts read the values of a minute or more, so a short cause may end before they begin.
constexpr std::chrono::seconds kAlertsFollowWithin{75};

int precedence_of(const model::Diagnosis& cause) {
  // Each step of a repair changes what the database contains, so the first diagnosis stays.
  if (cause.kind == CauseKind::kDatabase) return 3;
  if (model::is_symptom(cause.kind)) return 0;
  if (!cause.is_confident()) return 1;
  // These say that a member was lost or is returning, but not why.
  return cause.kind == CauseKind::kMemberDown || cause.kind == CauseKind::kSnapshot ? 2 : 3;
}

std::optional<RecordedCause> stored_record(const model::Incident& incident,
                                           const std::string& problem) {
  const auto& analysis = incident.analysis;
  if (!analysis || !analysis->cause.is_known() || analysis->cause.kind == CauseKind::kAlert)
    return std::nullopt;
  return RecordedCause{.diagnosis = analysis->cause,
                       .since = analysis->cause_since.value_or(incident.effect.since),
                       .until = analysis->cause_until,
                       .alerts = {problem}};
}

}  // namespace

std::optional<RecordedCause> recorded_cause_of(const model::Incident& incident,
                                               std::span<const RecordedCause> records) {
  const auto& effect = incident.effect;
  const auto problem = alert::fingerprint(incident.cluster, effect.rule, effect.subject);
  const auto end = effect.until.value_or(incident.ended_at.value_or(WallTime::max()));
  std::vector<RecordedCause> related;
  for (const auto& record : records) {
    if (record.overlaps(effect.since - kAlertsFollowWithin, end) &&
        std::ranges::find_first_of(record.alerts, incident.alerts) != record.alerts.end())
      related.push_back(record);
  }
  const auto same_as = [](const RecordedCause& one) {
    return [statement = one.diagnosis.statement()](const RecordedCause& other) {
      return other.diagnosis.statement() == statement;
    };
  };
  if (auto stored = stored_record(incident, problem);
      stored && std::ranges::none_of(related, same_as(*stored)))
    related.push_back(*std::move(stored));
  if (related.empty()) return std::nullopt;
  auto best = std::ranges::min(related, {}, [&problem](const RecordedCause& record) {
    return std::tuple(std::ranges::count(record.alerts, problem) == 0,
                      -precedence_of(record.diagnosis), record.since);
  });
  // A cause that has returned has not ended.
  for (const auto& record : related) {
    if (same_as(best)(record) && best.until && (!record.until || record.until > best.until))
      best.until = record.until;
  }
  return best;
}

std::optional<WallTime> end_of_cause(const model::Incident& incident) {
  if (incident.analysis && incident.analysis->cause_until) return incident.analysis->cause_until;
  return incident.effect.until ? incident.effect.until : incident.ended_at;
}

}  // namespace etcdmon::insight
