#include "alert/words/headline/headline.hpp"

#include <algorithm>
#include <chrono>
#include <optional>

#include "alert/problem/present_problems.hpp"
#include "alert/problem/ranking.hpp"
#include "alert/rules/rule.hpp"

namespace etcdmon::alert {

namespace {

using model::ClusterView;
using model::Headline;
using model::Impact;

// The problem that decides the headline of an incident exists again.
void continue_effect(WallTime since, model::IncidentEffect& effect) {
  if (effect.until) effect.paused += std::max<Duration>(since - *effect.until, Duration(0));
  effect.until.reset();
}

}  // namespace

Headline headline_of(const model::Alert& alert, const ClusterView* cluster) {
  auto problem = problem_of(alert, alert.resolved_at ? nullptr : cluster);
  if (!alert.resolved_at) return problem.until ? describe_recovery(problem) : describe(problem);
  add_past_state(alert.member_state, problem);
  problem.otherwise = {};
  return describe_end(problem,
                      alert.cleared_at.value_or(estimated_end(alert.rule, *alert.resolved_at)));
}

Impact impact_of(std::string_view rule, std::string_view subject) {
  const auto* const built_in = find_rule(rule);
  return level_of({.kind = kind_of(rule, subject),
                   .meaning = built_in == nullptr ? nullptr : &built_in->meaning});
}

bool stops_writes(std::string_view rule) {
  return impact_of(rule, {}) == Impact::kWritesFail ||
         kind_of(rule, {}) == HeadlineKind::kCorruptAlarm;
}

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
