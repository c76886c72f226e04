#include "alert/problem/incident/incident_effect.hpp"

#include <algorithm>

#include "alert/problem/ranking.hpp"

namespace etcdmon::alert {

namespace {

// The problem that decides the headline of an incident exists again.
void continue_effect(WallTime since, model::IncidentEffect& effect) {
  if (effect.until) effect.paused += std::max<Duration>(since - *effect.until, Duration(0));
  effect.until.reset();
}

}  // namespace

void add_effect(const Problem& problem, model::IncidentEffect& effect) {
  effect.level = std::max(effect.level, level_of(problem));
  const auto before = problem_of(effect.rule, effect.subject, problem.severity, effect.since);
  if (!effect.rule.empty() && !is_worse_kind(problem, before)) {
    if (effect.rule == problem.rule) continue_effect(*problem.since, effect);
    return;
  }
  effect.rule = problem.rule;
  effect.until.reset();
  // The member that is down is why the cluster is at risk.
  if (problem.kind == HeadlineKind::kOneMoreFailure && before.kind == HeadlineKind::kMemberDown)
    return;
  effect.subject = problem.subject;
  effect.threshold = problem.limit;
  effect.since = *problem.since;
  effect.is_start_unobserved = problem.is_start_unobserved;
  effect.paused = {};
  effect.member_state = problem.member_state;
}

void end_effect(std::string_view rule, WallTime until, model::IncidentEffect& effect) {
  // Alerts of one rule need not resolve in the order in which their problems ended.
  if (effect.rule == rule) effect.until = std::max(effect.until.value_or(effect.since), until);
}

}  // namespace etcdmon::alert
