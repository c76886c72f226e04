#include "alert/problem/incident/incident_cause.hpp"

#include <algorithm>
#include <iterator>
#include <utility>
#include <vector>

#include "alert/cause/cause_of.hpp"
#include "alert/cause/observations.hpp"
#include "alert/cause/stated_by.hpp"
#include "alert/engine/engine_state.hpp"
#include "alert/rules/explains.hpp"

namespace etcdmon::alert {

namespace {

using model::CauseKind;
using model::RecordedCause;

std::optional<RecordedCause> stored_record(const model::Incident& incident,
                                           const std::string& problem, WallTime complete_since) {
  const auto& analysis = incident.analysis;
  if (!analysis || !analysis->cause.is_known() || analysis->cause.kind == CauseKind::kAlert ||
      analysis->cause_since >= complete_since)
    return std::nullopt;
  return RecordedCause{.diagnosis = analysis->cause,
                       .since = analysis->cause_since.value_or(incident.effect.since),
                       .until = analysis->cause_until,
                       .alerts = {problem},
                       .severity = incident.severity};
}

// Writes work again some seconds before the alert of a lost quorum resolves.
std::optional<WallTime> end_of_problem(const model::Incident& incident) {
  if (incident.effect.until) return incident.effect.until;
  const auto& outages = incident.outages;
  const bool has_regained_quorum =
      ref_of(incident.effect.rule, {}).kind == ProblemKind::kNoQuorum && outages &&
      !outages->ended.empty() && !outages->ongoing_since;
  return has_regained_quorum ? outages->ended.back().until : incident.ended_at;
}

// An outage that has returned has a cause of its own, and the status names that one. The alert of
// another member may report it this time.
std::vector<RecordedCause> of_present_outage(const model::Incident& incident,
                                             std::span<const RecordedCause> records) {
  const auto& effect = incident.effect;
  const auto& outages = incident.outages;
  const bool has_returned = outages && outages->ongoing_since && !outages->ended.empty();
  std::vector<RecordedCause> present;
  for (const auto& record : records) {
    if (is_of_earlier_outage(record, incident)) continue;
    auto& alerts = present.emplace_back(record).alerts;
    if (has_returned && std::ranges::find_first_of(alerts, incident.alerts) != alerts.end() &&
        can_produce(record.diagnosis.key(), effect.rule, effect.subject))
      alerts.push_back(fingerprint(incident.cluster, effect.rule, effect.subject));
  }
  return present;
}

}  // namespace

std::optional<RecordedCause> recorded_cause_of(const model::Incident& incident,
                                               std::span<const RecordedCause> records,
                                               WallTime complete_since) {
  const auto& effect = incident.effect;
  const auto problem = fingerprint(incident.cluster, effect.rule, effect.subject);
  auto asked = ref_of(effect.rule, effect.subject, effect.since, end_of_problem(incident), problem);
  // Elections are dated from the first one that was counted, but were no problem until there were
  // too many. The cause of the first ones may have been repaired long before.
  if (asked.kind == ProblemKind::kElections)
    asked.since = std::max(asked.since, incident.started_at);
  std::vector<RecordedCause> related;
  std::ranges::copy_if(records, std::back_inserter(related),
                       [&asked](const RecordedCause& each) { return explains(each, asked); });
  const auto same_as = [](const RecordedCause& one) {
    return [key = one.diagnosis.key()](const RecordedCause& other) {
      return is_same_cause(other.diagnosis.key(), key);
    };
  };
  auto stored = stored_record(incident, problem, complete_since);
  const bool is_lost = stored && std::ranges::none_of(related, same_as(*stored));
  if (is_lost) {
    // `records` has all causes that are found now.
    related.push_back(*stored);
    related.back().until = stored->until.value_or(std::max(stored->since, effect.since));
  }
  const auto* const found = cause_of(asked, related);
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

model::IncidentAnalysis analysis_of(const model::Incident& incident, const model::Alert* first,
                                    std::span<const RecordedCause> records,
                                    WallTime complete_since) {
  const auto current = of_present_outage(incident, records);
  auto record = recorded_cause_of(incident, current, complete_since);
  if (record && !is_of_earlier_outage(*record, incident)) {
    return {.cause = std::move(record->diagnosis),
            .cause_since = record->since,
            .cause_until = record->until};
  }
  const auto before = incident.analysis ? incident.analysis->cause : model::Diagnosis();
  if (before.kind == CauseKind::kAlert) return {.cause = before};
  if (first != nullptr && first->evidence != model::Evidence::kHidden) {
    if (auto stated = stated_by(*first); stated.is_known()) return {.cause = std::move(stated)};
  }
  model::IncidentAnalysis analysis;
  auto& evidence = analysis.cause.evidence;
  const auto& effect = incident.effect;
  for (const auto& one :
       observations_for(current, effect.rule, effect.subject, effect.since, effect.until))
    evidence.push_back({.text = one.text, .member = one.member, .at = one.since});
  if (evidence.empty() && !before.is_known()) {
    std::ranges::copy_if(before.evidence, std::back_inserter(evidence),
                         [&](const auto& stored) { return stored.at < complete_since; });
  }
  return analysis;
}

}  // namespace etcdmon::alert
