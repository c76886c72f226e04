// alert/problem/record/relations.hpp: what the problems of one cluster mean for each other. Pure.
#pragma once

#include <span>

#include "alert/problem/record/problem_record.hpp"

namespace etcdmon::alert {

/// Sets Report::relations, fades_until and is_cause_ending in all of them, from their alerts and
/// phases.
void relate(std::span<ProblemRecord* const> records, WallTime now);

}  // namespace etcdmon::alert
