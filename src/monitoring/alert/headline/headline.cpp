#include "alert/headline/headline.hpp"

#include <algorithm>
#include <chrono>
#include <optional>
#include <span>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "alert/engine_state.hpp"
#include "alert/headline/present_problems.hpp"
#include "alert/headline/ranked_view.hpp"
#include "alert/rule.hpp"

namespace etcdmon::alert {

namespace {

using model::ClusterView;
using model::Headline;
using model::Impact;

Problem leading_problem(const model::Incident& incident) {
  const auto& effect = incident.effect;
  const bool is_known = !effect.rule.empty();
  auto problem = problem_of(effect.rule, effect.subject, incident.severity,
                            is_known ? effect.since : incident.started_at);
  problem.limit = effect.threshold;
  problem.paused = effect.paused;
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

Headline headline_of(const model::Incident& incident, std::span<const model::AlertPtr> firing,
                     const ClusterView* cluster, std::span<const model::Incident* const> others) {
  if (incident.ended_at) {
    auto problem = leading_problem(incident);
    if (incident.outages) problem.without_writes = incident.outages->total(*incident.ended_at);
    if (was_affected_by(incident, others)) problem.otherwise = kOthersAffect;
    auto out = describe_end(problem, incident.effect.until.value_or(*incident.ended_at));
    out.level = incident.effect.level;
    return with_expired_leases(std::move(out), incident.expired_leases);
  }
  std::vector<Problem> problems;
  for (const auto& alert : firing) problems.push_back(problem_of(*alert, cluster));
  auto leading = leading_problem(incident);
  if (!problems.empty()) leading.otherwise = problems.front().otherwise;
  leading.until = incident.effect.until;
  // What an outage leaves behind, such as a database that has grown, does not rename it.
  if (!is_standing(leading)) std::erase_if(problems, is_standing);
  if (problems.empty() || leading.until) problems.push_back(std::move(leading));
  const auto now = cluster == nullptr ? incident.started_at : cluster->assessment.at.wall;
  return with_expired_leases(describe_first(rank_problems(std::move(problems), now)),
                             incident.expired_leases);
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

void add_effect(const model::Alert& alert, model::IncidentEffect& effect) {
  const auto problem = problem_of(alert, nullptr);
  effect.level = std::max(effect.level, level_of(problem));
  const auto before = problem_of(effect.rule, effect.subject, alert.severity, effect.since);
  if (!effect.rule.empty() && !is_worse_kind(problem, before)) {
    if (effect.rule == alert.rule) continue_effect(alert.pending_since, effect);
    return;
  }
  effect.rule = alert.rule;
  effect.until.reset();
  // The member that is down is why the cluster is at risk.
  if (problem.kind == HeadlineKind::kOneMoreFailure && before.kind == HeadlineKind::kMemberDown)
    return;
  effect.subject = alert.subject;
  effect.threshold = alert.threshold;
  effect.since = alert.pending_since;
  effect.paused = {};
  effect.member_state = alert.member_state;
}

void end_effect(std::string_view rule, WallTime cleared_at, model::IncidentEffect& effect) {
  // Alerts of one rule need not resolve in the order in which their problems ended.
  if (effect.rule == rule) effect.until = std::max(effect.until.value_or(effect.since), cleared_at);
}

}  // namespace etcdmon::alert
