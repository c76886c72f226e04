#include "alert/problem/ranking.hpp"

#include <algorithm>
#include <map>
#include <string_view>
#include <tuple>
#include <utility>

#include "alert/problem/cause_problem.hpp"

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

std::optional<model::CauseKey> known_cause_of(const Problem& problem) {
  return problem.cause ? problem.cause->key() : problem.confirmed_cause;
}

// Whether the entry of `worse` says enough about `other`. `a` and `b` are their ref_of().
bool covers(const Problem& worse, const ProblemRef& a, const Problem& other, const ProblemRef& b) {
  if (explains(a, b)) return true;
  if (a.since > b.until.value_or(a.since) || b.since > a.until.value_or(b.since)) return false;
  if (is_same_problem(a, b)) return true;
  if (other.severity == model::Severity::kInfo && a.rule == b.rule) return true;
  // These entries name the members that are missing.
  if (kinds::kLostMember.has(b.kind)) return (kinds::kNoQuorum | kinds::kFewerMembers).has(a.kind);
  const auto cause = known_cause_of(worse);
  const auto own = known_cause_of(other);
  if (cause && own) return cause->agrees_with(*own);
  if (cause && can_produce(*cause, other.rule, other.subject)) return kinds::kSymptoms.has(b.kind);
  return is_same_kind(a, b) &&
         (kinds::kSymptoms | kinds::kFilling | kinds::kFewerMembers).has(b.kind);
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
  // A problem is large, and its rank takes several lookups.
  std::vector<std::pair<Rank, std::size_t>> order;
  order.reserve(problems.size());
  for (const auto& problem : problems) order.emplace_back(rank_of(problem), order.size());
  std::ranges::sort(order);
  const auto has_ended = [now](const Problem& one) { return one.until && *one.until <= now; };
  if (std::ranges::is_sorted(order, {}, &std::pair<Rank, std::size_t>::second) &&
      std::ranges::none_of(problems, has_ended))
    return {.present = std::move(problems), .ended = {}};
  Problems ranked;
  ranked.present.reserve(problems.size());
  for (const auto& [rank, i] : order)
    (has_ended(problems[i]) ? ranked.ended : ranked.present).push_back(std::move(problems[i]));
  return ranked;
}

std::vector<std::size_t> leaders_of(std::span<const Problem> ranked) {
  std::vector<std::size_t> leaders;
  leaders.reserve(ranked.size());
  std::vector<ProblemRef> refs;
  refs.reserve(ranked.size());
  std::map<std::string_view, std::size_t> first_of_rule;
  for (std::size_t i = 0; i < ranked.size(); ++i) {
    refs.push_back(ref_of(ranked[i]));
    const auto of_its_rule = first_of_rule.try_emplace(ranked[i].rule, i).first->second;
    // Only its own rule can cover a problem without a kind, and users may have thousands of rules.
    const bool stands_alone = refs[i].kind == ProblemKind::kOther && !known_cause_of(ranked[i]);
    std::size_t first = stands_alone ? of_its_rule : 0;
    while (first < i && !covers(ranked[first], refs[first], ranked[i], refs[i])) ++first;
    leaders.push_back(first == i ? i : leaders[first]);
  }
  return leaders;
}

bool is_worse_kind(const Problem& one, const Problem& other) {
  return rank_of_kind(one) < rank_of_kind(other);
}

bool is_standing(const Problem& problem) {
  if (problem.cause) return !slows_requests(*problem.cause);
  const auto* const rule = find_rule(problem.rule);
  return rule != nullptr && lasts_unnoticed(*rule, problem.kind, problem.meaning);
}

}  // namespace etcdmon::alert
