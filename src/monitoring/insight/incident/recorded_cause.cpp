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

// Each lost member also has a record of its own. That one is older than the record of all of them,
// and is diagnosed for the lost quorum too in the moment between the first return and the election.
const RecordedCause* record_of_all_lost_members(const RecordedCause* found,
                                                const alert::ProblemRef& outage,
                                                std::span<const RecordedCause> records) {
  const auto& one = found->diagnosis;
  if (one.kind != CauseKind::kMemberDown || one.members.size() != 1) return found;
  const auto all = std::ranges::find_if(records, [&](const RecordedCause& each) {
    const auto& members = each.diagnosis.members;
    return each.diagnosis.kind == CauseKind::kMemberDown && members.size() > 1 &&
           std::ranges::count(members, one.members.front()) > 0 &&
           std::ranges::count(each.alerts, outage.alert) > 0 &&
           each.since <= outage.since + alert::kCorrectedWithin;
  });
  return all == records.end() ? found : &*all;
}

// Writes work again some seconds before the alert resolves.
bool has_regained_quorum(const model::Incident& incident, const alert::ProblemRef& problem) {
  const auto& outages = incident.outages;
  return problem.kind == alert::ProblemKind::kNoQuorum &&
         (problem.until || (outages && !outages->ended.empty() && !outages->ongoing_since));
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
  const auto* found = alert::cause_of(asked, related);
  if (found != nullptr && has_regained_quorum(incident, asked))
    found = record_of_all_lost_members(found, asked, related);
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
