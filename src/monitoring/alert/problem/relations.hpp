// alert/problem/relations.hpp: what the problems of one cluster mean for each other. Pure.
#pragma once

#include <chrono>
#include <span>

#include "alert/problem/problem_record.hpp"

namespace etcdmon::alert {

/// Rates cover one minute, and their rules are evaluated a little later.
inline constexpr std::chrono::minutes kFades{2};

/// Sets Report::relations, fades_until and is_cause_ending in all of them, from their alerts and
/// phases.
void relate(std::span<ProblemRecord* const> records, WallTime now);

}  // namespace etcdmon::alert
