// alert/problem/cause_problem.hpp: the problem that a cause implies. A diagnosis needs less time
// and lower limits than an alert, so the status must name the problem while no alert reports it.
#pragma once

#include <span>
#include <string_view>
#include <vector>

#include "alert/problem/problem.hpp"
#include "model/diagnosis.hpp"
#include "model/recorded_cause.hpp"

namespace etcdmon::alert {

/// The rule or check whose next step and runbook apply. Precondition: the cause is known.
std::string_view rule_for_cause(const model::Diagnosis& cause);

/// Without its times. Precondition: the cause is known.
Problem problem_of(const model::Diagnosis& cause);

/// For a view of the past: adds those that the recorded causes imply, unless one of the recorded
/// `problems` accounts for them. A problem without a start counts from `at`.
void add_implied_problems(std::span<const model::RecordedCause> causes, WallTime at,
                          std::vector<Problem>& problems);

/// Precondition: the cause is known.
bool slows_requests(const model::Diagnosis& cause);

}  // namespace etcdmon::alert
