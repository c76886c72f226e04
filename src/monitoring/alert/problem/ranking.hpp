// alert/problem/ranking.hpp: which problems hold at a moment, and which of them is the worst.
// The status, messages, incidents and `explain` all use this order. Pure.
#pragma once

#include <chrono>
#include <span>
#include <vector>

#include "alert/problem/problem.hpp"
#include "alert/problem/rank.hpp"

namespace etcdmon::alert {

/// A sudden loss has no end that could be measured, so it is a problem for at most this long.
inline constexpr std::chrono::minutes kLossLasts{10};

Rank rank_of(const Problem& problem);

/// Precondition: all of them have begun by `now`.
Problems rank_problems(std::vector<Problem> problems, WallTime now);
/// For each problem, the position of the one that leads its entry: the worst one that is the same,
/// has the same cause, or explains it.
std::vector<std::size_t> leaders_of(std::span<const Problem> ranked);

/// Whether applications notice more of `one` than of `other`, judged only by kind and impact.
bool is_worse_kind(const Problem& one, const Problem& other);
/// As lasts_unnoticed(), also for a problem that a cause implies.
bool is_standing(const Problem& problem);

}  // namespace etcdmon::alert
