#include "alert/words/conclusion/incidents.hpp"

#include <algorithm>
#include <array>
#include <cstdint>
#include <span>
#include <string_view>
#include <utility>

#include "alert/engine/engine_state.hpp"
#include "alert/problem/ranking.hpp"
#include "alert/words/headline/headline.hpp"
#include "alert/words/headline/ranked_view.hpp"

namespace etcdmon::alert {

namespace {

// Info alerts also fire on healthy clusters, so they do not prolong a worse incident. No
// measurement shows that what was lost is back.
bool has_active_problem(const model::Incident& incident, std::span<const Problem> firing) {
  if (firing.empty()) return !incident.effect.until;
  return std::ranges::any_of(firing, [&incident](const Problem& problem) {
    if (problem.severity == model::Severity::kInfo && incident.severity > problem.severity)
      return false;
    return !problem.until || is_loss(problem);
  });
}

// A problem that has returned is dated from its first occurrence, as it will be once the incident
// has ended. The time without writes also includes every occurrence.
std::optional<WallTime> first_start_of(const Problem& problem, const model::Incident& incident) {
  const auto& effect = incident.effect;
  if (effect.rule.empty() || problem.rule != effect.rule) return problem.since;
  // Its alert may also count what happened in earlier incidents.
  if (kinds::kRepetitions.has(ref_of(problem).kind)) return effect.since;
  return std::min(effect.since, problem.since.value_or(effect.since));
}

// As in the status. Informational incidents follow, and those without an active problem come last.
auto order_of_incident(const Problem& problem, bool is_active) {
  const auto numbers = [](auto... keys) { return std::array{static_cast<std::int64_t>(keys)...}; };
  const auto [of_kind, severity, standing, level, pending, expires] = rank_of(problem);
  const auto [is_safe, group, only_delays, kind] = of_kind;
  return numbers(!is_active, problem.severity == model::Severity::kInfo, problem.until.has_value(),
                 is_safe, group, only_delays, kind, severity, standing, level, pending,
                 expires.time_since_epoch().count(),
                 problem.since.value_or(WallTime::min()).time_since_epoch().count());
}

}  // namespace

Problem worst_problem_of(const model::Incident& incident) {
  const auto& effect = incident.effect;
  const bool is_known = !effect.rule.empty();
  auto problem = problem_of(effect.rule, effect.subject, incident.severity,
                            is_known ? effect.since : incident.started_at);
  problem.limit = effect.threshold;
  problem.paused = effect.paused;
  problem.is_start_unobserved = effect.is_start_unobserved;
  problem.is_end_unobserved = incident.is_end_unobserved;
  problem.of_incident.impact = effect.level;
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

model::IncidentSummary summary_of_open(const model::Incident& incident, std::vector<Problem> firing,
                                       WallTime now) {
  const bool is_active = has_active_problem(incident, firing);
  auto worst = worst_problem_of(incident);
  if (!firing.empty()) worst.otherwise = firing.front().otherwise;
  worst.until = incident.effect.until;
  // What an outage leaves behind, such as a database that has grown, does not rename it.
  if (!is_standing(worst)) std::erase_if(firing, is_standing);
  if (firing.empty() || worst.until) firing.push_back(std::move(worst));
  const auto ranked = rank_problems(std::move(firing), now);
  const auto& named = (ranked.present.empty() ? ranked.ended : ranked.present).front();
  return {.headline = with_expired_leases(describe_first(ranked), incident.expired_leases),
          .problem_began_at = first_start_of(named, incident),
          .problem_ended_at = named.until,
          .is_start_unobserved = named.rule == incident.effect.rule
                                     ? incident.effect.is_start_unobserved
                                     : named.is_start_unobserved,
          .is_end_unobserved = incident.is_end_unobserved || named.is_end_unobserved,
          .has_active_problem = is_active,
          .order = order_of_incident(named, is_active)};
}

std::map<std::string, model::IncidentSummary, std::less<>> summaries_of(
    const IncidentBook& incidents, std::vector<Problem> of_alerts, WallTime now) {
  std::map<std::string_view, std::vector<Problem>> firing;
  for (auto& problem : of_alerts) {
    const auto* const incident = problem.fires ? incidents.find(problem.incident) : nullptr;
    if (incident != nullptr) firing[incident->id].push_back(std::move(problem));
  }
  std::map<std::string, model::IncidentSummary, std::less<>> summaries;
  for (auto& [id, problems] : firing)
    summaries.emplace(id, summary_of_open(*incidents.find(id), std::move(problems), now));
  return summaries;
}

}  // namespace etcdmon::alert
