// alert/rules/scenario/test_file.hpp: reads unit tests of rules in promtool's format: input
// series and the expected alerts.
#pragma once

#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "alert/rules/user/rule_file.hpp"
#include "base/result.hpp"
#include "config/issue.hpp"
#include "promql/memory_source.hpp"

namespace etcdmon::alert::scenario {

struct ExpectedAlert {
  promql::Labels labels;
  std::map<std::string, std::string> annotations;
};

struct AlertCase {
  promql::Millis at = 0;
  std::string alert;
  std::vector<ExpectedAlert> expected;
};

struct ExpectedSample {
  std::string metric;
  promql::Labels labels;
  double value = 0;
};

struct ExpressionCase {
  promql::Millis at = 0;
  std::string expression;
  std::vector<ExpectedSample> expected;
};

struct InputSeries {
  std::string series;
  std::string values;
};

struct Test {
  std::string name;  ///< "test 2", or the name in the file
  promql::Millis interval = 0;
  std::vector<InputSeries> input;
  std::vector<AlertCase> alerts;
  std::vector<ExpressionCase> expressions;
};

struct TestFile {
  std::vector<std::string> rule_files;  ///< relative to the file's folder
  promql::Millis evaluation_interval = 0;
  std::vector<Test> tests;
  std::vector<config::Issue> issues;  ///< not empty: the file must not be used
};

TestFile parse_test_file(std::string_view text, const std::string& source);

}  // namespace etcdmon::alert::scenario
