// alert/rules/scenario/run.hpp: runs a unit test of rules, and compares the results with the
// expected ones.
#pragma once

#include <string>
#include <vector>

#include "alert/rules/scenario/test_file.hpp"
#include "alert/rules/user/rule_file.hpp"

namespace etcdmon::alert::scenario {

/// One case with an unexpected result.
struct Difference {
  std::string test;
  promql::Millis at = 0;
  std::string about;               ///< the alert, or the expression
  std::vector<std::string> lines;  ///< missing and unexpected results
};

/// Rules are evaluated from 0 on at each `evaluation_interval`, as by promtool. An expected alert
/// must fire with exactly these labels and annotations.
std::vector<Difference> run(const Test& test, promql::Millis evaluation_interval,
                            const std::vector<UserRulePtr>& rules);

}  // namespace etcdmon::alert::scenario
