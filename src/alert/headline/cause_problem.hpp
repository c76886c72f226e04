// alert/headline/cause_problem.hpp: the problem that a cause implies. A diagnosis needs less time
// and lower limits than an alert, so the status must name the problem while no alert reports it.
#pragma once

#include <string_view>

#include "model/diagnosis.hpp"
#include "model/headline.hpp"
#include "model/verdict.hpp"

namespace etcdmon::alert {

/// Precondition: the cause is known.
model::Headline describe_cause(const model::Diagnosis& cause);

/// The rule or check whose next step and runbook apply. Precondition: the cause is known.
std::string_view rule_for_cause(const model::Diagnosis& cause);

/// Whether the cause decides the headline and the next step instead of a finding of this rule: slow
/// requests matter more than an old backup. False if the cause is not known.
bool outranks(const model::Diagnosis& cause, std::string_view rule, model::Severity severity);

}  // namespace etcdmon::alert
