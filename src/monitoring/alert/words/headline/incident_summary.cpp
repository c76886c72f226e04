#include "alert/words/headline/incident_summary.hpp"

#include <algorithm>
#include <utility>
#include <vector>

#include "alert/problem/present_problems.hpp"
#include "alert/words/conclusion/incidents.hpp"
#include "alert/words/headline/headline.hpp"

namespace etcdmon::alert {

namespace {

// Whether requests failed during the incident because of one of the others.
bool was_affected_by(const model::Incident& incident,
                     std::span<const model::Incident* const> others) {
  const auto start_of = [](const model::Incident& one) {
    return one.effect.rule.empty() ? one.started_at : one.effect.since;
  };
  const auto end_of = [](const model::Incident& one) {
    return one.effect.until.value_or(one.ended_at.value_or(WallTime::max()));
  };
  return std::ranges::any_of(others, [&](const model::Incident* other) {
    return start_of(*other) < end_of(incident) && start_of(incident) < end_of(*other) &&
           other->effect.level >= model::Impact::kSomeFail && other->id != incident.id &&
           other->cluster == incident.cluster;
  });
}

model::IncidentSummary summary_of_ended(const model::Incident& incident, WallTime ended_at,
                                        std::span<const model::Incident* const> others) {
  auto problem = worst_problem_of(incident);
  const auto until = incident.effect.until.value_or(ended_at);
  problem.until = until;
  if (incident.outages) problem.of_incident.without_writes = incident.outages->total(ended_at);
  if (was_affected_by(incident, others)) problem.otherwise = OtherEffect::kFailure;
  auto headline = describe_end(problem, until);
  headline.level = incident.effect.level;
  if (incident.analysis && incident.analysis->is_restore())
    headline.text = "The cluster was restored.";
  return {.headline = with_expired_leases(std::move(headline), incident.expired_leases),
          .problem_began_at = problem.since,
          .problem_ended_at = until,
          .is_start_unobserved = problem.is_start_unobserved,
          .is_end_unobserved = problem.is_end_unobserved};
}

}  // namespace

model::IncidentSummary summary_of(const model::Incident& incident, const model::Alert* alert,
                                  const model::ClusterView* cluster,
                                  std::span<const model::Incident* const> others) {
  if (incident.ended_at) return summary_of_ended(incident, *incident.ended_at, others);
  std::vector<Problem> problems;
  if (alert != nullptr) problems.push_back(problem_of(*alert, cluster));
  return summary_of_open(incident, std::move(problems),
                         cluster == nullptr ? incident.started_at : cluster->assessment.at.wall);
}

}  // namespace etcdmon::alert
