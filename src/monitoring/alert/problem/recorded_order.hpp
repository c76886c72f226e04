// alert/problem/recorded_order.hpp: puts recorded problems in the order in which the status showed
// them. For views of the past; the present is in model::Conclusion. Pure.
#pragma once

#include <vector>

#include "alert/problem/problem.hpp"

namespace etcdmon::alert {

/// Leaves out the problems that begin after `at`.
Problems problems_at(std::vector<Problem> recorded, WallTime at);

/// The positions of the problems, that of the worst one first.
std::vector<std::size_t> worst_first(const std::vector<Problem>& recorded);

/// For each problem, the position of the one in whose entry it is shown.
std::vector<std::size_t> leaders_among(const std::vector<Problem>& recorded);

}  // namespace etcdmon::alert
