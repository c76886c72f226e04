#include "alert/headline/incident_summary.hpp"

#include <algorithm>
#include <numeric>
#include <tuple>
#include <utility>

#include "alert/engine_state.hpp"
#include "alert/headline/present_problems.hpp"
#include "alert/headline/ranked_view.hpp"
#include "alert/headline/ranking.hpp"

namespace etcdmon::alert {

namespace {

Problem leading_problem(const model::Incident& incident) {
  const auto& effect = incident.effect;
  const bool is_known = !effect.rule.empty();
  auto problem = problem_of(effect.rule, effect.subject, incident.severity,
                            is_known ? effect.since : incident.started_at);
  problem.limit = effect.threshold;
  problem.paused = effect.paused;
  problem.is_end_unobserved = incident.is_end_unobserved;
  problem.worst_of_incident = effect.level;
  problem.summary = incident.title;
  add_past_state(effect.member_state, problem);
  if (!incident.analysis || ref_of(problem).kind != ProblemKind::kFlapping) return problem;
  for (const auto& member : incident.analysis->cause.members) {
    if (member != effect.subject &&
        std::ranges::count(incident.alerts, fingerprint(incident.cluster, effect.rule, member)) > 0)
      problem.members.push_back(member);
  }
  return problem;
}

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
           other->id != incident.id && other->cluster == incident.cluster;
  });
}

// The evaluation has decided which alerts only wait to resolve. Info alerts also fire on healthy
// clusters, so they do not prolong a worse incident.
bool has_active_problem(const model::Incident& incident, std::span<const model::AlertPtr> firing,
                        const model::ClusterView* cluster) {
  if (firing.empty()) return !incident.effect.until;
  return std::ranges::any_of(firing, [&](const model::AlertPtr& alert) {
    if (alert->severity == model::Severity::kInfo && incident.severity > alert->severity)
      return false;
    if (cluster == nullptr) return true;
    const auto entry = cluster->conclusion.alerts.find(alert->id);
    return entry == cluster->conclusion.alerts.end() || !entry->second.problem_ended_at;
  });
}

IncidentSummary summary_of_ended(const model::Incident& incident, WallTime ended_at,
                                 std::span<const model::Incident* const> others) {
  auto problem = leading_problem(incident);
  const auto until = incident.effect.until.value_or(ended_at);
  problem.until = until;
  if (incident.outages) problem.without_writes = incident.outages->total(ended_at);
  if (was_affected_by(incident, others)) problem.otherwise = kOthersAffect;
  auto headline = describe_end(problem, until);
  headline.level = incident.effect.level;
  return {.headline = with_expired_leases(std::move(headline), incident.expired_leases),
          .problem = std::move(problem)};
}

}  // namespace

IncidentSummary summary_of(const model::Incident& incident, std::span<const model::AlertPtr> firing,
                           const model::ClusterView* cluster,
                           std::span<const model::Incident* const> others) {
  if (incident.ended_at) return summary_of_ended(incident, *incident.ended_at, others);
  std::vector<Problem> problems;
  for (const auto& alert : firing) problems.push_back(problem_of(*alert, cluster));
  auto leading = leading_problem(incident);
  if (!problems.empty()) leading.otherwise = problems.front().otherwise;
  leading.until = incident.effect.until;
  // What an outage leaves behind, such as a database that has grown, does not rename it.
  if (!is_standing(leading)) std::erase_if(problems, is_standing);
  if (problems.empty() || leading.until) problems.push_back(std::move(leading));
  const auto now = cluster == nullptr ? incident.started_at : cluster->assessment.at.wall;
  const auto ranked = rank_problems(std::move(problems), now);
  return {.headline = with_expired_leases(describe_first(ranked), incident.expired_leases),
          .problem = (ranked.present.empty() ? ranked.ended : ranked.present).front(),
          .has_active_problem = has_active_problem(incident, firing, cluster)};
}

std::vector<std::size_t> most_urgent_first(std::span<const IncidentSummary* const> incidents) {
  std::vector<std::tuple<bool, bool, bool, Rank, std::optional<WallTime>>> keys;
  keys.reserve(incidents.size());
  for (const auto* const incident : incidents) {
    const auto& problem = incident->problem;
    keys.emplace_back(!incident->has_active_problem, problem.severity == model::Severity::kInfo,
                      problem.until.has_value(), rank_of(problem), problem.since);
  }
  std::vector<std::size_t> order(keys.size());
  std::iota(order.begin(), order.end(), 0);
  std::ranges::stable_sort(order, {}, [&keys](std::size_t i) { return keys[i]; });
  return order;
}

}  // namespace etcdmon::alert
