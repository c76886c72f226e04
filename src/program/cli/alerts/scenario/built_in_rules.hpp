// cli/alerts/scenario/built_in_rules.hpp: unit tests of the built-in rules, in promtool's format.
#pragma once

#include <vector>

#include "alert/rules/scenario/run.hpp"

namespace etcdmon::cli::scenario {

/// Moves the cases for built-in rules out of the test. Rules in `others` take precedence, since a
/// rule file may define a rule of the same name.
std::vector<alert::scenario::AlertCase> take_built_in(
    alert::scenario::Test& test, const std::vector<alert::UserRulePtr>& others);

/// Evaluates each rule alone with its defaults, ignoring precedence. Compares the labels severity
/// and subject (a member), and the expected annotations: summary, description.
std::vector<alert::scenario::Difference> run_built_in(
    const alert::scenario::Test& test, promql::Millis evaluation_interval,
    std::vector<alert::scenario::AlertCase> cases);

}  // namespace etcdmon::cli::scenario
