#include "alert/problem/recorded_order.hpp"

#include <algorithm>
#include <numeric>
#include <utility>

#include "alert/problem/ranking.hpp"

namespace etcdmon::alert {

Problems problems_at(std::vector<Problem> recorded, WallTime at) {
  std::erase_if(recorded, [at](const Problem& problem) { return problem.since > at; });
  return rank_problems(std::move(recorded), at);
}

std::vector<std::size_t> worst_first(const std::vector<Problem>& recorded) {
  std::vector<std::size_t> order(recorded.size());
  std::iota(order.begin(), order.end(), 0);
  std::ranges::stable_sort(order, {}, [&recorded](std::size_t i) { return rank_of(recorded[i]); });
  return order;
}

std::vector<std::size_t> leaders_among(const std::vector<Problem>& recorded) {
  const auto order = worst_first(recorded);
  std::vector<Problem> ranked;
  ranked.reserve(order.size());
  for (const auto i : order) ranked.push_back(recorded[i]);
  const auto of_ranked = leaders_of(ranked);
  std::vector<std::size_t> leaders(recorded.size());
  for (std::size_t i = 0; i < order.size(); ++i) leaders[order[i]] = order[of_ranked[i]];
  return leaders;
}

}  // namespace etcdmon::alert
