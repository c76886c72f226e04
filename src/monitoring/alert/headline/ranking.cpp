#include "alert/headline/ranking.hpp"

#include <algorithm>
#include <tuple>
#include <utility>

#include "alert/headline/cause_problem.hpp"

namespace etcdmon::alert {

namespace {

auto rank_of_kind(const Problem& problem) {
  const auto reported = ref_of(problem).kind;
  auto kind = problem.kind;
  // Two clusters are as bad as two leaders, and the other problems may concern the empty one.
  if (reported == ProblemKind::kTwoClusters) kind = HeadlineKind::kTwoLeaders;
  const bool only_delays = level_of(problem) <= model::Impact::kSlow && !is_loss(problem);
  // Whatever repairs another problem may overwrite the last copy of lost data.
  return std::tuple(!problem.is_data_at_risk, std::min(kind, HeadlineKind::kFollowersApart),
                    only_delays, kind);
}

// A loss is a problem until a newer one begins, unless that has passed without an alert.
WallTime end_of_loss(const Problem& loss, const std::vector<Problem>& problems, WallTime now) {
  auto end = std::min<WallTime>(*loss.since + kLossLasts, loss.until.value_or(WallTime::max()));
  for (const auto& other : problems) {
    const bool has_passed = !other.fires && other.until && *other.until <= now;
    if (other.since > loss.since && !is_standing(other) && !has_passed)
      end = std::min(end, *other.since);
  }
  return end;
}

}  // namespace

Rank rank_of(const Problem& problem) {
  return {rank_of_kind(problem), -static_cast<int>(problem.severity),
          is_standing(problem),  -static_cast<int>(level_of(problem)),
          !problem.fires,        problem.expires.value_or(WallTime::max())};
}

Problems rank_problems(std::vector<Problem> problems, WallTime now) {
  for (auto& problem : problems) {
    if (!is_loss(problem) || !problem.since) continue;
    if (const auto end = end_of_loss(problem, problems, now); end <= now) problem.until = end;
  }
  std::ranges::stable_sort(problems, {}, &rank_of);
  Problems ranked;
  for (auto& problem : problems) {
    const bool has_ended = problem.until && *problem.until <= now;
    (has_ended ? ranked.ended : ranked.present).push_back(std::move(problem));
  }
  return ranked;
}

Problems problems_at(std::vector<Problem> problems, WallTime at) {
  std::erase_if(problems, [at](const Problem& problem) { return problem.since > at; });
  return rank_problems(std::move(problems), at);
}

bool is_worse_kind(const Problem& one, const Problem& other) {
  return rank_of_kind(one) < rank_of_kind(other);
}

bool is_standing(const Problem& problem) {
  using enum ProblemKind;
  if (problem.cause) return !slows_requests(*problem.cause);
  const auto* const rule = find_rule(problem.rule);
  if (rule == nullptr || problem.kind != HeadlineKind::kOther || is_loss(problem) ||
      level_of(problem) != model::Impact::kNone ||
      (rule->check && definition_of(*rule->check).effect == model::CheckEffect::kUnhealthy))
    return false;
  return !(kinds::kConsequences | kSlowDisk | kMonitorIsolated | kMonitorSlow).has(rule->problem);
}

}  // namespace etcdmon::alert
