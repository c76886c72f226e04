#include "insight/incident/recorded_cause.hpp"

#include <algorithm>
#include <iterator>
#include <vector>

#include "alert/cause/explains.hpp"
#include "alert/engine_state.hpp"

namespace etcdmon::insight {

namespace {

using model::CauseKind;
using model::RecordedCause;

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

}  // namespace

std::optional<RecordedCause> recorded_cause_of(const model::Incident& incident,
                                               std::span<const RecordedCause> records) {
  const auto& effect = incident.effect;
  const auto problem = alert::fingerprint(incident.cluster, effect.rule, effect.subject);
  auto asked = alert::ref_of(effect.rule, effect.subject, effect.since,
                             effect.until ? effect.until : incident.ended_at, problem);
  // Elections are dated from the first one that was counted, but were no problem until there were
  // too many. The cause of the first ones may have been repaired long before.
  if (asked.kind == alert::ProblemKind::kElections)
    asked.since = std::max(asked.since, incident.started_at);
  std::vector<RecordedCause> related;
  std::ranges::copy_if(records, std::back_inserter(related), [&asked](const RecordedCause& each) {
    return alert::explains(each, asked);
  });
  const auto same_as = [](const RecordedCause& one) {
    return [key = one.diagnosis.key()](const RecordedCause& other) {
      return alert::is_same_cause(other.diagnosis.key(), key);
    };
  };
  auto stored = stored_record(incident, problem);
  const bool is_lost = stored && std::ranges::none_of(related, same_as(*stored));
  if (is_lost) {
    // `records` has all causes that are found now.
    related.push_back(*stored);
    related.back().until = stored->until.value_or(std::max(stored->since, effect.since));
  }
  const auto* const found = alert::cause_of(asked, related);
  if (found == nullptr || (is_lost && found == &related.back())) return stored;
  auto best = *found;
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
